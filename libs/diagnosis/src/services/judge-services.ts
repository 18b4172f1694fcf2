import { plain } from '@orrery/runtime';
import type { ExaminedHost, ExaminedInstance } from './examined-cluster.ts';
import { hostProblems, quorumProblem } from './host-problems.ts';
import { currentMaxMs, type Sign, signsOf } from './instance-signs.ts';
import { isNote, type ServiceProblem, type ServiceReason } from './service-problem.ts';

/** Each depends on those before it, and all other services on all of them. */
const layers = ['nats', 'external-nats', 'storage', 'apiserver', 'load-balancer', 'container-runtime'];
/** For so long after a trouble, health checks may fail of it: a leader election, and the catch-up after that. */
const aftermathMs = 25_000;
/** For so long, requests may fail of it, and its NATS clients may still be reconnecting. */
const failuresMs = 12_000;
const lagSkewMaxMs = 400;

interface Seen {
  readonly one: ExaminedInstance;
  readonly host: ExaminedHost;
  readonly sign: Sign;
}

/** Causes first, then what may follow from them, then notes. The first host is the one that asks. `known` are causes that were found otherwise. */
export function judgeServices(hosts: readonly ExaminedHost[], known: readonly ServiceProblem[] = []): ServiceProblem[] {
  const trustsLag = hosts.every(({ clockOffsetMs = 0 }) => Math.abs(clockOffsetMs) <= lagSkewMaxMs);
  // Where no NATS server has a route, the others are down.
  const hasMesh = hosts.some(({ instances }) => instances.some(({ examination }) => examination?.hasRoutes));
  const all = hosts
    .flatMap((host) => host.instances.flatMap((one) => signsOf(one, trustsLag).map((sign) => ({ one, host, sign }))))
    .filter(({ sign }) => hasMesh || sign.reason !== 'Partitioned');
  const ofHosts = [...hostProblems(hosts), ...known];
  const { causes, overloaded } = causesAmong(all, ofHosts.length > 0);
  const isDown = (instance: string) => causes.some(({ one }) => one.instance === instance && !one.healthy);
  const quorum = quorumProblem(hosts, isDown);
  const shown = [...Map.groupBy(all, ({ one }) => one).values()].flatMap((own) => {
    const cause = own.filter((seen) => causes.includes(seen));
    const other = own.filter(
      (seen) => !causes.includes(seen) && !overloaded.includes(seen) && seen.sign.reason !== 'Recovered',
    );
    // An instance that `status` calls unhealthy says so, whatever else it shows.
    const check = other.find(({ sign }) => sign.reason === 'Unhealthy');
    const restart = other.find(({ sign }) => sign.reason === 'Restarted');
    return [...new Set([cause[0], check ?? (cause[0] ? undefined : other[0]), restart])].filter((seen) => !!seen);
  });
  const problems = [
    ...(quorum ? [quorum] : []),
    ...ofHosts,
    ...shown.map((seen) => problemOf(seen, causes.includes(seen))),
    ...overloadNote(overloaded),
  ];
  const rank = (problem: ServiceProblem) => (isNote(problem) ? 2 : problem.isCause ? 0 : 1);
  return problems
    .map((problem) => ({ ...problem, sentence: plain(problem.sentence) }))
    .sort((a, b) => rank(a) - rank(b));
}

function causesAmong(all: readonly Seen[], hasOtherCause: boolean): Record<'causes' | 'overloaded', Seen[]> {
  const of = (...origins: Sign['origin'][]) => all.filter(({ sign }) => origins.includes(sign.origin));
  const past = all.filter(({ sign }) => ['Restarted', 'Recovered', 'CrashLoop'].includes(sign.reason));
  const own = of('own').filter(({ sign }) => sign.reason !== 'Restarted' && sign.reason !== 'Recovered');
  const unexplained = of('reach').filter((seen) => !followsFromNats(seen, all));
  const slow = unexplained.filter(({ sign }) => sign.isSlowness);
  const isCrowded = processCount(slow) > 1;
  const causes = [...own, ...unexplained.filter((seen) => !(isCrowded && slow.includes(seen)))];
  const ofWork = of('work', 'check');
  const overloaded = isCrowded ? [...slow, ...ofWork.filter(({ sign }) => sign.isSlowness)] : [];
  if (hasOtherCause || isCrowded || causes.some(isCurrent)) return { causes, overloaded };

  const left = ofWork.filter((seen) => !past.some((trouble) => followsFromPast(seen, trouble)));
  const candidates = left.some(isCurrent) ? left.filter(isCurrent) : left;
  const lowest = Math.min(...candidates.map(depthOf));
  const deepest = candidates.filter((seen) => depthOf(seen) === lowest);
  if (processCount(deepest) <= 1) return { causes: [...causes, ...deepest], overloaded };
  // What several show at once has a common cause that is unknown, or is overload.
  const isOverload = deepest.every(({ sign }) => sign.isSlowness);
  return { causes, overloaded: ofWork.filter(({ sign }) => isOverload && sign.isSlowness) };
}

/** A launcher reaches its instances through a NATS server of its own host. */
function followsFromNats({ host }: Seen, all: readonly Seen[]): boolean {
  const brokers = host.instances.filter(({ service }) => service === 'nats' || service === 'external-nats');
  return all.some(
    ({ one, sign }) => brokers.includes(one) && sign.origin !== 'other' && (sign.ageMs ?? 0) <= failuresMs,
  );
}

/** Only what others depend on disturbs their work. Any instance may be behind after its own trouble. */
function followsFromPast({ one, sign }: Seen, trouble: Seen): boolean {
  const { ageMs = 0 } = trouble.sign;
  if (sign.origin === 'check') return ageMs < aftermathMs;
  const isRelated = trouble.one === one || layers.includes(trouble.one.service);
  return isRelated && ageMs - (sign.ageMs ?? 0) < failuresMs;
}

/** Lowest for what the others depend on. What an instance has seen of its own work says more than a health check, such as a standby's. */
function depthOf({ one, sign }: Seen): number {
  const layer = layers.includes(one.service) ? layers.indexOf(one.service) : layers.length;
  return layer * 3 + (sign.origin === 'check' ? 2 : sign.isSlowness ? 1 : 0);
}

function isCurrent({ sign }: Seen): boolean {
  return (sign.ageMs ?? 0) <= currentMaxMs;
}

function processCount(all: readonly Seen[]): number {
  return new Set(all.map(({ host, one }) => `${host.node} ${one.processId}`)).size;
}

function problemOf({ one, host, sign }: Seen, isCause: boolean): ServiceProblem {
  const { ageMs = 0 } = sign;
  const reason = sign.reason as ServiceReason;
  // Behind a NATS server that is down, the process may be well.
  const text = reason === 'Unresponsive' && !isCause ? 'is unhealthy: does not answer' : sign.text;
  const past = ageMs > currentMaxMs && sign.origin === 'work' ? ` (last seen ${Math.round(ageMs / 1_000)} s ago)` : '';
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
  const names = [...instances.slice(0, 5), ...(instances.length > 5 ? [`${instances.length - 5} more`] : [])];
  const sentence = `Several services are slow at once, as on an overloaded host: ${names.join(', ')}.`;
  const ageMs = Math.min(...overloaded.map(({ sign }) => sign.ageMs ?? 0));
  return [{ reason: 'Overloaded', instances, isCause: false, ageMs, sentence }];
}
