import { isNotFound, isTooManyRequests, keyOf, keyText, Namespace, Pod } from '@orrery/api/objects';
import { Fault as FaultOrder } from '@orrery/proto/chaos';
import { type Milliseconds, SeededRandom, sleepOrStop } from '@orrery/runtime';
import type { ChaosCluster, ServiceInstance } from '../cluster/chaos-cluster.ts';
import { endFaults, giveOrder, strikesIn, tryOrder } from '../cluster/instance-orders.ts';
import { patiently } from '../cluster/patiently.ts';
import { millisecondsOf } from '../description/check-value.ts';
import { durationOf, type FaultKind, faultKinds, isForClients, isForPods, kindOf } from '../description/fault.ts';
import { faultText } from '../description/fault-words.ts';
import type { StrikeCount } from '../description/result.ts';
import { corruptDisk } from './corrupt-disk.ts';
import { type HookRule, hookRules } from './hook-rules.ts';
import { podRules, runtimeOf } from './pod-rules.ts';
import { requestFilter } from './request-filter.ts';
import type { Round } from './round.ts';
import { instancesOf, peersOf, podsOf } from './targets.ts';
import { warnOfMissed } from './within-reach.ts';

/** A round that has begun. */
export interface Strike {
  readonly targets: readonly string[];
  /** Resolves with the number of strikes when the round is over. */
  readonly ended: Promise<StrikeCount>;
}

/** Between two looks at whether a killed process or container is back. */
const crashLoopInterval: Milliseconds = 200;

/** Chooses the targets and begins. Throws `ChaosError`, and then has ended what it had begun. */
export async function strike(cluster: ChaosCluster, round: Round): Promise<Strike> {
  const { fault, namespace, seed, signal } = round;
  const kind = kindOf(fault);
  if (isForPods(fault)) {
    const pods = await patiently(cluster, signal, () => podsOf(cluster, fault, namespace, new SeededRandom(seed)));
    const targets = pods.map((pod) => keyText(keyOf(pod)));
    const needsNode = kind !== 'evict' && (kind !== 'kill' || fault.container !== undefined);
    const unscheduled = pods.filter(({ spec }) => needsNode && !spec.nodeName);
    // A fault that strikes none has a warning of its own.
    if (unscheduled.length < pods.length)
      warnOfMissed(
        fault,
        unscheduled.map(({ metadata }) => `${metadata.name} has no node`),
        round.warn,
      );
    if (!['kill', 'crash-loop', 'evict'].includes(kind)) {
      const peers = await patiently(cluster, signal, () => peersOf(cluster, fault, pods));
      return { targets, ...(await hooking(cluster, round, podRules(cluster, fault, pods, peers))) };
    }
    return {
      targets,
      ...(await killing(cluster, round, pods, (pod, isFirst) => strikePod(cluster, round, pod, isFirst))),
    };
  }
  const aim = isForClients(fault) ? { kind, service: 'apiserver' } : fault;
  const instances = await patiently(cluster, signal, () =>
    instancesOf(cluster, aim, new SeededRandom(seed), round.warn),
  );
  const targets = instances.map(({ unit }) => unit);
  if (kind === 'disk-corrupt') return { targets, ...(await corruptDisk(cluster, round, instances)) };
  if (kind !== 'kill' && kind !== 'crash-loop')
    return { targets, ...(await hooking(cluster, round, hookRules(cluster, fault, instances))) };
  const kill = async (instance: ServiceInstance, isFirst: boolean): Promise<number> =>
    (await (isFirst ? giveOrder : tryOrder)(cluster, instance, { $case: 'kill', value: {} })) ? 1 : 0;
  return { targets, ...(await killing(cluster, round, instances, kill)) };
}

/** The instances keep the time themselves; they are told the end only to learn the strikes, or to end early. */
async function hooking(cluster: ChaosCluster, { fault, id, seed, signal, warn }: Round, rules: readonly HookRule[]) {
  const hooked = [...new Set(rules.map(({ on }) => on))];
  const kind = kindOf(fault);
  const { rate = (faultKinds[kind] as FaultKind).rate ?? 1, user = '', userAgent = '' } = fault;
  const value = {
    ...{ user, userAgent, revision: kind === 'stale-list' ? await currentRevision(cluster, signal) : 0 },
    ...(await requestFilter(cluster, fault, warn)),
    ...{ id, kind, rate, text: faultText(fault), durationMs: durationOf(fault) },
    delayMs: millisecondsOf(fault.delay, 1_000),
    offsetMs: millisecondsOf(fault.offset, 300_000),
    megabytes: kind === 'memory' ? (fault.megabytes ?? 256) : 0,
  };
  const begun = await Promise.allSettled(
    rules.map(({ on, ...rule }, index) => {
      // A runtime may get two rules: for the targets and for their peers.
      const own = { ...rule, seed: `${seed}/${on.unit}`, ...(rule.podUids && { id: `${id}${index}` }) };
      return giveOrder(cluster, on, { $case: 'begin', value: FaultOrder.fromPartial({ ...value, ...own }) });
    }),
  );
  for (const result of begun) {
    if (result.status === 'fulfilled') continue;
    await endFaults(cluster, id, hooked);
    throw result.reason;
  }
  // A process that is still frozen at the end cannot report the strike that froze it.
  const first = strikesIn(begun.map((result) => (result.status === 'fulfilled' ? result.value : undefined)));
  const end = async (): Promise<StrikeCount> => {
    const responses = await endFaults(cluster, id, hooked);
    // An instance that has restarted responds without the fault.
    const isLowerBound = responses.some((response) => !response?.faults.length);
    return { strikes: Math.max(first, strikesIn(responses)), ...(isLowerBound && { isLowerBound }) };
  };
  return { ended: sleepOrStop(cluster.host.timers, value.durationMs, signal).then(end) };
}

async function currentRevision(cluster: ChaosCluster, signal: AbortSignal): Promise<number> {
  const { metadata } = await patiently(cluster, signal, () => cluster.api.list(Namespace, { limit: 1 }));
  return Number(metadata.resourceVersion);
}

/** Kills once, and again and again for a fault with a duration. Nothing has to be undone: supervisors and kubelets start what was killed. */
async function killing<T>(
  { host }: ChaosCluster,
  { fault, signal }: Round,
  victims: readonly T[],
  kill: (victim: T, isFirst: boolean) => Promise<number>,
) {
  const until = host.clock.monotonic() + durationOf(fault);
  const killAll = async (isFirst: boolean): Promise<number> =>
    (await Promise.all(victims.map((victim) => kill(victim, isFirst)))).reduce((sum, one) => sum + one, 0);
  const goOn = async (first: number): Promise<StrikeCount> => {
    let strikes = first;
    while (host.clock.monotonic() < until && !signal.aborted) {
      await sleepOrStop(host.timers, Math.min(crashLoopInterval, until - host.clock.monotonic()), signal);
      if (host.clock.monotonic() < until && !signal.aborted) strikes += await killAll(false);
    }
    return { strikes };
  };
  return { ended: goOn(await killAll(true)) };
}

async function strikePod(cluster: ChaosCluster, { fault, signal }: Round, pod: Pod, isFirst: boolean): Promise<number> {
  const [kind, { container }] = [kindOf(fault), fault];
  if (kind === 'evict') return patiently(cluster, signal, () => evict(cluster, pod));
  if (kind === 'kill' && container === undefined) {
    await patiently(cluster, signal, () => cluster.api.delete(Pod, keyOf(pod), { gracePeriodSeconds: 0 }));
    return 1;
  }
  const { nodeName } = pod.spec;
  if (!nodeName) return 0;
  const runtime = runtimeOf(cluster, nodeName);
  const value = { podUid: pod.metadata.uid, container: container === '*' ? '' : (container ?? '') };
  const response = await (isFirst ? giveOrder : tryOrder)(cluster, runtime, { $case: 'killContainers', value });
  return response?.containersKilled ?? 0;
}

/** A budget that refuses is no failure of the fault: it strikes nothing. */
async function evict({ api }: ChaosCluster, pod: Pod): Promise<number> {
  const key = keyOf(pod);
  try {
    await api.createSubresource(Pod, key, 'eviction', { apiVersion: 'policy/v1', kind: 'Eviction', metadata: key });
    return 1;
  } catch (error) {
    if (isTooManyRequests(error) || isNotFound(error)) return 0;
    throw error;
  }
}
