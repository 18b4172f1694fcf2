import { DeviceClass, deepEqual, isExtendedResource, Node, Pod } from '@orrery/api/objects';
import { BoundedMap } from '@orrery/runtime';
import { NodeInfo, PodInfo } from '../cluster-cache/node-info.ts';
import { amountOf } from '../cluster-cache/resource-amount.ts';
import { accepted, type Plugin, type Rejection, wakeUp } from '../framework/plugin.ts';
import { whenPodLeaves } from '../framework/wake-ups.ts';
import { sharesOf, usedOf } from './resource-shares.ts';
import { type ScoringStrategy, scorerOf } from './scoring-strategy.ts';

export interface NodeResourcesFitArgs {
  /** Extended resources that are not looked at. */
  readonly ignoredResources?: readonly string[];
  /** The same for all resources before whose slash one of these stands. */
  readonly ignoredResourceGroups?: readonly string[];
  readonly scoringStrategy?: ScoringStrategy;
}

/** Whether the node's amount of a resource does not matter. */
type IsIgnored = (name: string, node: NodeInfo) => boolean;

/**
 * What a pod requests must be left on the node; which use of its resources is liked best, the strategy says. A resource that the node has none of is left to
 * DynamicResources if `deviceClassOf` finds a class for it.
 */
export function createNodeResourcesFit(
  args: NodeResourcesFitArgs = {},
  deviceClassOf: (resource: string) => string | undefined = () => undefined,
): Plugin {
  const { resources, score, isRatio } = scorerOf(args.scoringStrategy);
  const isConfiguredAway = ignoredBy(args);
  const ignored: IsIgnored = (name, { allocatable }) =>
    isConfiguredAway(name) || (amountOf(allocatable, name) === 0 && deviceClassOf(name) !== undefined);
  return {
    name: 'NodeResourcesFit',
    weight: 1,
    wakeOn: [
      whenPodLeaves(),
      wakeUp(Pod, (pod, { previous, current }) => {
        const isAboutRoom = Boolean(current?.spec.nodeName) || current?.metadata.uid === pod.metadata.uid;
        return isAboutRoom && previous !== undefined && current !== undefined && asksForLess(pod, previous, current);
      }),
      wakeUp(Node, (pod, { previous, current }) => current !== undefined && mayFitNow(pod, previous, current, ignored)),
      wakeUp(DeviceClass, (pod) => new PodInfo(pod).requests.extended.size > 0),
    ],
    consider(pod) {
      const shares = sharesOf(resources, pod, true);
      return {
        filter: (node) => shortages(pod, node, ignored),
        score: (node) => {
          let total = 0;
          let weights = 0;
          for (const share of shares) {
            const whole = amountOf(node.allocatable, share.name);
            if (whole === 0) continue;
            const value = score(usedOf(share, node) + share.podAmount, whole);
            if (isRatio && value === 0) continue;
            total += value * share.weight;
            weights += share.weight;
          }
          if (weights === 0) return 0;
          return isRatio ? Math.round(total / weights) : Math.floor(total / weights);
        },
      };
    },
  };
}

function ignoredBy({
  ignoredResources = [],
  ignoredResourceGroups = [],
}: NodeResourcesFitArgs): (name: string) => boolean {
  if (ignoredResources.length + ignoredResourceGroups.length === 0) return () => false;
  return (name) =>
    isExtendedResource(name) &&
    (ignoredResources.includes(name) || ignoredResourceGroups.includes(name.split('/')[0] ?? ''));
}

function shortages(pod: PodInfo, node: NodeInfo, isIgnored: IsIgnored): readonly Rejection[] {
  const { requests } = pod;
  const { allocatable, requested } = node;
  const isShort =
    node.podCount >= node.podsMax ||
    requests.cpuMilli > allocatable.cpuMilli - requested.cpuMilli ||
    requests.memory > allocatable.memory - requested.memory ||
    requests.ephemeralStorage > allocatable.ephemeralStorage - requested.ephemeralStorage ||
    requests.extended.size > 0;
  return isShort ? shortagesInWords(pod, node, isIgnored) : accepted;
}

/** The reasons that there are, by their text: most nodes have the same ones, which are then counted together. */
const knownReasons = new BoundedMap<string, readonly Rejection[]>(256);

function shortagesInWords({ requests }: PodInfo, node: NodeInfo, isIgnored: IsIgnored): readonly Rejection[] {
  const { allocatable, requested, podCount, podsMax } = node;
  let text = podCount >= podsMax ? 'Too many pods' : '';
  let forGood = false;
  const check = (name: string): void => {
    const wanted = amountOf(requests, name);
    const capacity = amountOf(allocatable, name);
    if (wanted === 0 || wanted <= capacity - amountOf(requested, name) || isIgnored(name, node)) return;
    text += `${text && '\n'}Insufficient ${name}`;
    if (wanted > capacity) forGood = true;
  };
  check('cpu');
  check('memory');
  check('ephemeral-storage');
  for (const name of requests.extended.keys()) check(name);
  if (text === '') return accepted;
  return knownReasons.useOrCreate(`${forGood}${text}`, () =>
    text.split('\n').map((reason) => (forGood ? { reason, forGood } : reason)),
  );
}

/** A resize gives back something that the waiting pod asks for, or the waiting pod itself asks for less. */
function asksForLess(pod: Pod, previous: Pod, current: Pod): boolean {
  if (deepEqual(previous.spec, current.spec) && deepEqual(previous.status, current.status)) return false;
  const [wanted, before, after] = [pod, previous, current].map((one) => new PodInfo(one).requests);
  if (wanted === undefined || before === undefined || after === undefined) return true;
  return ['cpu', 'memory', 'ephemeral-storage', ...wanted.extended.keys()].some(
    (name) => amountOf(before, name) > amountOf(after, name) && amountOf(wanted, name) > 0,
  );
}

/** The empty node would take the pod, and has more now of something than it had, or leaves it to a DeviceClass now. */
function mayFitNow(pod: Pod, previous: Node | undefined, current: Node, isIgnored: IsIgnored): boolean {
  if (previous && deepEqual(previous.status.allocatable, current.status.allocatable)) return false;
  const wanted = new PodInfo(pod);
  const now = new NodeInfo(current);
  if (shortages(wanted, now, isIgnored).length > 0) return false;
  if (!previous) return true;
  const before = new NodeInfo(previous);
  return (
    now.podsMax > before.podsMax ||
    ['cpu', 'memory', 'ephemeral-storage', ...wanted.requests.extended.keys()].some(
      (name) =>
        amountOf(wanted.requests, name) > 0 &&
        (amountOf(now.allocatable, name) > amountOf(before.allocatable, name) ||
          isIgnored(name, now) !== isIgnored(name, before)),
    )
  );
}
