import {
  type AmountArithmetic,
  amountsInUse,
  type Container,
  type Pod,
  Quantity,
  sumOfContainers,
} from '@orrery/api/objects';

/** Amounts of resources as plain numbers, for the many comparisons of a scheduling cycle: CPU in thousandths, all else in units. */
export interface Resources {
  readonly cpuMilli: number;
  readonly memory: number;
  readonly ephemeralStorage: number;
  /** Everything else that a pod may ask for, by resource name. */
  readonly extended: ReadonlyMap<string, number>;
}

export const noResources: Resources = { cpuMilli: 0, memory: 0, ephemeralStorage: 0, extended: new Map() };

/** What a container without requests counts for when nodes are compared (never when they are filtered). */
const assumedCpuMilli = 100;
const assumedMemory = 200 * 1024 * 1024;

/** A list of quantities as the API has it. Fractions round up. */
export function resourcesOf(quantities: Readonly<Record<string, string>> | undefined): Resources {
  let cpuMilli = 0;
  let memory = 0;
  let ephemeralStorage = 0;
  const extended = new Map<string, number>();
  for (const [name, text] of Object.entries(quantities ?? {})) {
    const quantity = Quantity.parse(text);
    if (name === 'cpu') cpuMilli = quantity.milliValue();
    else if (name === 'memory') memory = quantity.toNumber();
    else if (name === 'ephemeral-storage') ephemeralStorage = quantity.toNumber();
    else if (name !== 'pods') extended.set(name, quantity.toNumber());
  }
  return { cpuMilli, memory, ephemeralStorage, extended };
}

export function addResources(a: Resources, b: Resources): Resources {
  return combine(a, b, (x, y) => x + y);
}

export function subtractResources(a: Resources, b: Resources): Resources {
  return combine(a, b, (x, y) => x - y);
}

export function sameResources(a: Resources, b: Resources): boolean {
  return (
    a.cpuMilli === b.cpuMilli &&
    a.memory === b.memory &&
    a.ephemeralStorage === b.ephemeralStorage &&
    a.extended.size === b.extended.size &&
    [...a.extended].every(([name, amount]) => b.extended.get(name) === amount)
  );
}

/** The larger of each. */
function maxResources(a: Resources, b: Resources): Resources {
  return combine(a, b, Math.max);
}

function combine(a: Resources, b: Resources, of: (x: number, y: number) => number): Resources {
  const extended = b.extended.size === 0 ? a.extended : combineExtended(a.extended, b.extended, of);
  return {
    cpuMilli: of(a.cpuMilli, b.cpuMilli),
    memory: of(a.memory, b.memory),
    ephemeralStorage: of(a.ephemeralStorage, b.ephemeralStorage),
    extended,
  };
}

function combineExtended(
  a: Resources['extended'],
  b: Resources['extended'],
  of: (x: number, y: number) => number,
): Resources['extended'] {
  const extended = new Map(a);
  for (const [name, amount] of b) extended.set(name, of(extended.get(name) ?? 0, amount));
  return extended;
}

const arithmetic: AmountArithmetic<Resources> = {
  none: noResources,
  parse: (list) => (list === undefined ? noResources : resourcesOf(list)),
  add: addResources,
  max: maxResources,
};

/** What a pod takes from its node, and the same for comparing nodes: there containers that state nothing count with a usual amount, so that they spread too. */
export interface PodRequests {
  readonly stated: Resources;
  readonly forScoring: Resources;
}

/**
 * The sum of the pod's containers and sidecars or, where larger, the most that its init containers take while they run one after the other beside the
 * sidecars that have started before them; what the pod requests as a whole counts instead; plus its overhead. While it is resized, the larger amount counts.
 */
export function podRequests(pod: Pod): PodRequests {
  const ofPod = pod.spec.resources?.requests;
  const effective = amountsInUse(pod, 'requests', arithmetic);
  const whole = (of: (container: Container) => Resources): Resources => {
    const sum = overridden(sumOfContainers(pod, arithmetic, of), ofPod);
    return pod.spec.overhead === undefined ? sum : addResources(sum, resourcesOf(pod.spec.overhead));
  };
  const stated = whole(effective);
  if (pod.spec.containers.every(isComplete) && (pod.spec.initContainers ?? []).every(isComplete)) {
    return { stated, forScoring: stated };
  }
  const cpuMilli = ofPod === undefined || stated.cpuMilli === 0 ? assumedCpuMilli : 0;
  const memory = ofPod === undefined || stated.memory === 0 ? assumedMemory : 0;
  const forScoring = whole((container) => {
    const given = container.resources?.requests ?? {};
    const amount = effective(container);
    return {
      ...amount,
      cpuMilli: 'cpu' in given ? amount.cpuMilli : Math.max(amount.cpuMilli, cpuMilli),
      memory: 'memory' in given ? amount.memory : Math.max(amount.memory, memory),
    };
  });
  return { stated, forScoring };
}

function isComplete({ resources }: Container): boolean {
  return resources?.requests?.cpu !== undefined && resources.requests.memory !== undefined;
}

function overridden(sum: Resources, ofPod: Readonly<Record<string, string>> | undefined): Resources {
  if (ofPod === undefined) return sum;
  const whole = resourcesOf(ofPod);
  return {
    ...sum,
    cpuMilli: 'cpu' in ofPod ? whole.cpuMilli : sum.cpuMilli,
    memory: 'memory' in ofPod ? whole.memory : sum.memory,
    extended: new Map([...sum.extended, ...[...whole.extended].filter(([name]) => name.startsWith('hugepages-'))]),
  };
}
