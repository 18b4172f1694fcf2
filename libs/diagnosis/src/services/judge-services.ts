import { plain } from '@orrery/runtime';
import type { ExaminedHost, ExaminedInstance } from './examined-cluster.ts';
import { hostProblems, quorumProblem } from './host-problems.ts';
import { isCurrent, isOver, type Sign, signsOf, silenceText } from './instance-signs.ts';
import { isNote, type ServiceProblem, type ServiceReason } from './service-problem.ts';

/** Each depends on those before it, and all other services on all of them. */
const layers = ['nats', 'external-nats', 'storage', 'apiserver', 'load-balancer', 'container-runtime'];
const kindsByWeight = ['failure', 'slowness', 'check'];
/** For so long after a trouble, health checks may fail of it: a leader election, and the catch-up after that. */
const aftermathMs = 25_000;
/** For so long, requests may fail of it, and its NATS clients may still be reconnecting. */
const failuresMs = 12_000;
const lagSkewMaxMs = 400;
const namedMax = 5;

/** A sign, with the instance that shows it. */
interface Seen extends Sign {
  readonly one: ExaminedInstance;
  readonly host: ExaminedHost;
}

/** A sign in neither list may follow from a cause. */
type Blame = Record<'causes' | 'overloaded', readonly Seen[]>;

/** Causes first, then what may follow from them, then notes. The first host is the one that asks. `known` are causes that were found otherwise. */
export function judgeServices(hosts: readonly ExaminedHost[], known: readonly ServiceProblem[] = []): ServiceProblem[] {
  const all = signsOn(hosts);
  const ofHosts = [...hostProblems(hosts), ...known];
  const { starved = [], others = [] } = Object.groupBy(all, (seen) =>
    isSlow(seen) && seen.host.overload !== undefined ? 'starved' : 'others',
  );
  const among = blameAmong(others, ofHosts.length > 0);
  const blame = { ...among, overloaded: [...starved, ...among.overloaded] };
  const isDown = (instance: string) => blame.causes.some(({ one }) => one.instance === instance && !one.healthy);
  const quorum = quorumProblem(hosts, isDown);
  const ofInstances = [...Map.groupBy(all, ({ one }) => one).values()]
    .flatMap((signs) => shownOf(signs, blame))
    .map((seen) => problemOf(seen, blame.causes.includes(seen)));
  return [...(quorum ? [quorum] : []), ...ofHosts, ...ofInstances, ...overloadNote(blame.overloaded)]
    .map((problem) => ({ ...problem, sentence: plain(problem.sentence) }))
    .sort((a, b) => rankOf(a) - rankOf(b));
}

function signsOn(hosts: readonly ExaminedHost[]): Seen[] {
  const trustsLag = hosts.every(({ clockOffsetMs = 0 }) => Math.abs(clockOffsetMs) <= lagSkewMaxMs);
  const all = hosts.flatMap((host) =>
    host.instances.flatMap((one) => signsOf(one, trustsLag).map((sign) => ({ ...sign, one, host }))),
  );
  // Where no NATS server has a route, the others are down.
  const hasMesh = hosts.some(({ instances }) => instances.some(({ examination }) => examination?.hasRoutes));
  return hasMesh ? all : all.filter(({ reason }) => reason !== 'Partitioned');
}

/** Signs of work are blamed only where nothing else explains them. */
function blameAmong(all: readonly Seen[], hasOtherCause: boolean): Blame {
  const own = all.filter((seen) => seen.origin === 'own' && !isOver(seen));
  const ofReach = all.filter((seen) => seen.origin === 'reach' && !followsFromNats(seen, all));
  const ofWork = all.filter(({ origin }) => origin === 'work' || origin === 'check');
  const slowToReach = ofReach.filter(isSlow);
  if (processCount(slowToReach) > 1) {
    const causes = [...own, ...ofReach.filter((seen) => !isSlow(seen))];
    return { causes, overloaded: [...slowToReach, ...ofWork.filter(isSlow)] };
  }
  const causes = [...own, ...ofReach];
  if (hasOtherCause || causes.some(isCurrent)) return { causes, overloaded: [] };
  const deepest = deepestUnexplained(ofWork, all);
  if (processCount(deepest) <= 1) return { causes: [...causes, ...deepest], overloaded: [] };
  // What several show at once has a common cause that is unknown, or is overload.
  return { causes, overloaded: deepest.every(isSlow) ? ofWork.filter(isSlow) : [] };
}

/** Of the signs that no past trouble explains, those in the lowest layer. Current ones hide older ones. */
function deepestUnexplained(ofWork: readonly Seen[], all: readonly Seen[]): Seen[] {
  const past = all.filter((seen) => isOver(seen) || seen.reason === 'CrashLoop');
  const left = ofWork.filter((seen) => !past.some((trouble) => followsFromPast(seen, trouble)));
  const candidates = left.some(isCurrent) ? left.filter(isCurrent) : left;
  const lowest = Math.min(...candidates.map(depthOf));
  return candidates.filter((seen) => depthOf(seen) === lowest);
}

/** Of the signs of one instance: its first cause, its failed health check and its restart. Without a cause or a check, its most telling sign. */
function shownOf(signs: readonly Seen[], { causes, overloaded }: Blame): Seen[] {
  const cause = signs.find((seen) => causes.includes(seen));
  const others = signs.filter((seen) => !causes.includes(seen) && !overloaded.includes(seen) && !isOver(seen));
  // An instance that `status` calls unhealthy says so, whatever else it shows.
  const check = others.find(({ reason }) => reason === 'Unhealthy');
  const restart = signs.find(({ reason }) => reason === 'Restarted');
  const shown = cause || check ? [cause, check, restart] : [others[0], restart];
  return shown.filter((seen) => seen !== undefined);
}

/** A launcher reaches its instances through a NATS server of its own host. */
function followsFromNats({ host }: Seen, all: readonly Seen[]): boolean {
  const brokers = host.instances.filter(({ service }) => service === 'nats' || service === 'external-nats');
  return all.some(({ one, origin, ageMs = 0 }) => brokers.includes(one) && origin !== 'other' && ageMs <= failuresMs);
}

/** Only what others depend on disturbs their work. Any instance may be behind after its own trouble. */
function followsFromPast({ one, origin, ageMs = 0 }: Seen, trouble: Seen): boolean {
  const troubleAgeMs = trouble.ageMs ?? 0;
  if (origin === 'check') return troubleAgeMs < aftermathMs;
  const isRelated = trouble.one === one || layers.includes(trouble.one.service);
  return isRelated && troubleAgeMs - ageMs < failuresMs;
}

/** Lowest for what the others depend on. What an instance has seen of its own work says more than a health check, such as a standby's. */
function depthOf({ one, origin, isSlowness }: Seen): number {
  const layer = layers.includes(one.service) ? layers.indexOf(one.service) : layers.length;
  const kind = origin === 'check' ? 'check' : isSlowness ? 'slowness' : 'failure';
  return layer * kindsByWeight.length + kindsByWeight.indexOf(kind);
}

function isSlow({ isSlowness = false }: Sign): boolean {
  return isSlowness;
}

function rankOf(problem: ServiceProblem): number {
  if (isNote(problem)) return 2;
  return problem.isCause ? 0 : 1;
}

/** A deployed instance has a process of its own, whose ID is not known. */
function processCount(all: readonly Seen[]): number {
  return new Set(all.map(({ host, one }) => `${host.node} ${one.processId || one.instance}`)).size;
}

function problemOf(seen: Seen, isCause: boolean): ServiceProblem {
  const { one, host, ageMs = 0 } = seen;
  const reason = seen.reason as ServiceReason;
  // Behind a NATS server that is down, the process may be well.
  const text = reason === 'Unresponsive' && !isCause ? silenceText : seen.text;
  const past = !isCurrent(seen) && seen.origin === 'work' ? ` (last seen ${Math.round(ageMs / 1_000)} s ago)` : '';
  const sentence = `Orrery's ${one.service} (${one.instance}) ${text}${past}`.replace(/\.?$/, '.');
  return {
    reason,
    instances: [one.instance],
    host: host.node,
    isCause: isCause || reason === 'Restarted',
    ageMs,
    sentence,
  };
}

function overloadNote(overloaded: readonly Seen[]): ServiceProblem[] {
  const instances = [...new Set(overloaded.map(({ one }) => one.instance))];
  if (instances.length === 0) return [];
  const names = instances.slice(0, namedMax);
  if (instances.length > namedMax) names.push(`${instances.length - namedMax} more`);
  const { node, overload } = overloaded.find(({ host }) => host.overload)?.host ?? {};
  const sentence = overload
    ? `${node === undefined ? 'This host' : `The host ${node}`} is overloaded, with ${overload}, so these are slow: ${names.join(', ')}.`
    : `Several services are slow at once, as on an overloaded host: ${names.join(', ')}.`;
  const ageMs = Math.min(...overloaded.map((seen) => seen.ageMs ?? 0));
  return [{ reason: 'Overloaded', instances, isCause: false, ageMs, sentence }];
}
