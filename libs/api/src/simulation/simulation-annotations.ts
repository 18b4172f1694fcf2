import { tryParseJson } from '@orrery/runtime';

export type Annotations = Readonly<Record<string, string>>;

/** What the simulated runtime calls itself in CRI's `Version`. */
export const simulatedRuntimeName = 'orrery-simulated';

/** Of all pod annotations that script simulated containers. */
export const simulationPrefix = 'simulation.orrery.dev/';

/** The API server keeps here, as JSON of `AppliedRules`, what SimulatedPodRules say of a pod. */
export const rulesAnnotation = `${simulationPrefix}rules`;

/** Key of `UpdateContainerResources`' annotations under which our kubelet sends a pod's current simulation annotations, as JSON. */
export const simulationUpdateKey = 'orrery.dev/simulation';

/** Marks a placeholder Secret, and names the object whose program would have created it. */
export const placeholderAnnotation = `${simulationPrefix}placeholder-for`;

export interface AppliedRules {
  /** Of the rules that select the pod, in the order in which they apply. */
  readonly names: readonly string[];
  /** By container name: values under the keys that annotations have. */
  readonly containers: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
}

export function simulationAnnotations(annotations: Annotations = {}): Annotations {
  return Object.fromEntries(Object.entries(annotations).filter(([key]) => key.startsWith(simulationPrefix)));
}

/** Looks keys up for one container. The pod's own annotations go before rules. */
export function scriptValues(container: string, annotations: Annotations): (key: string) => unknown {
  const applied = parseJson(annotations[rulesAnnotation]) as Partial<AppliedRules> | null | undefined;
  const ruled = applied?.containers?.[container];
  return (key) => annotations[`${simulationPrefix}${container}.${key}`] ?? ruled?.[key];
}

/** Text that is no JSON counts as not given; what is no text is returned as it is. */
export function parseJson(value: unknown): unknown {
  return typeof value === 'string' ? tryParseJson(value) : value;
}
