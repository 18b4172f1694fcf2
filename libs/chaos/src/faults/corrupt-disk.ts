import { Fault as FaultOrder, type Response } from '@orrery/proto/chaos';
import { formatDuration, type Milliseconds } from '@orrery/runtime';
import type { ChaosCluster, ServiceInstance } from '../cluster/chaos-cluster.ts';
import { endFaults, type Order, problemOfInstance, tryOrder } from '../cluster/instance-orders.ts';
import { pollUntil } from '../cluster/poll-until.ts';
import { ChaosError } from '../description/chaos-error.ts';
import { faultText } from '../description/fault-words.ts';
import type { StrikeCount } from '../description/result.ts';
import type { Round } from './round.ts';

const kind = 'disk-corrupt';
const pollInterval: Milliseconds = 250;
/** For all instances to be healthy before the fault. */
const healthTimeout: Milliseconds = 3_000;
/** For each step while the target is stopped; longer than an election. */
const stepTimeout: Milliseconds = 20_000;
/** After it the target starts again by itself, whatever has become of the sender. */
const outageMax: Milliseconds = 3 * stepTimeout;
const repairTimeout: Milliseconds = 120_000;

/**
 * Stops the one target, damages a file of it, and starts it again. `ended` resolves when it is healthy again, so that a next round finds all copies intact.
 * Throws `ChaosError` where the other copies could not repair it, and then has damaged nothing.
 */
export async function corruptDisk(
  cluster: ChaosCluster,
  round: Round,
  targets: readonly ServiceInstance[],
): Promise<{ ended: Promise<StrikeCount> }> {
  const target = soleTarget(targets);
  if (target === undefined) return { ended: Promise.resolve({ strikes: 0 }) };
  const others = await otherCopies(cluster, target);
  await requireHealthy(cluster, round, [target, ...others], healthTimeout);
  const hitsRegistryLog = target.service.name === 'nats' && !(await mayHaveEvents(cluster));
  const damage = await stopAndDamage(cluster, round, target, others).finally(() =>
    endFaults(cluster, round.id, [target]),
  );
  if (damage !== undefined && hitsRegistryLog)
    round.warn(
      `no event is stored, so ${kind} has damaged the registry log. Its files are not checked or repaired: its consumers fall back on storage`,
    );
  const count = damage === undefined ? { strikes: 0 } : { strikes: 1, damage };
  return { ended: awaitRepair(cluster, round, target).then(() => count) };
}

function soleTarget(targets: readonly ServiceInstance[]): ServiceInstance | undefined {
  const other = targets.find(({ service }) => service.name !== 'storage' && service.name !== 'nats');
  if (other) throw new ChaosError(`${kind} is for storage and nats, not for ${other.unit}`);
  if (targets.length <= 1) return targets[0];
  const names = targets.map(({ unit }) => unit).join(', ');
  throw new ChaosError(`${kind} damages one copy at a time, not ${names}; choose one with instance or count=1`);
}

async function otherCopies(cluster: ChaosCluster, target: ServiceInstance): Promise<ServiceInstance[]> {
  const { instances, unreachable = [] } = (await cluster.survey?.()) ?? cluster;
  const lost = unreachable.find(({ isServer }) => isServer);
  if (lost) throw refusal(`the server ${lost.node} is unreachable`);
  return instances.filter(
    ({ service, unit, host }) =>
      service.name === target.service.name && unit !== target.unit && host?.isServer !== false,
  );
}

async function mayHaveEvents(cluster: ChaosCluster): Promise<boolean> {
  const { streams = [], unreadable = [] } = (await cluster.events?.()) ?? {};
  return unreadable.length > 0 || streams.some(({ count }) => count > 0);
}

async function stopAndDamage(
  cluster: ChaosCluster,
  round: Round,
  target: ServiceInstance,
  others: readonly ServiceInstance[],
): Promise<string | undefined> {
  const { fault, id, seed, signal } = round;
  const order = FaultOrder.fromPartial({ id, kind, seed, text: faultText(fault), durationMs: outageMax });
  await insist(cluster, target, { $case: 'begin', value: order });
  // Only now can two senders be sure to notice each other.
  for (const other of others) {
    const { faults } = await insist(cluster, other, { $case: 'list', value: {} });
    if (faults.some((one) => one.kind === kind)) throw refusal(`another ${kind} has stopped ${other.unit}`);
  }
  await requireHealthy(cluster, round, others, stepTimeout);
  if (signal.aborted) return undefined;
  return (await insist(cluster, target, { $case: 'corrupt', value: { id, damage: fault.damage ?? '' } })).damage;
}

/** Repeats an order until the instance responds. */
async function insist(cluster: ChaosCluster, to: ServiceInstance, order: Order): Promise<Response> {
  const { clock, timers } = cluster.host;
  const deadline = clock.monotonic() + stepTimeout;
  for (;;) {
    const response = await tryOrder(cluster, to, order);
    if (response) return response;
    if (clock.monotonic() >= deadline) {
      const doubt = order.$case === 'corrupt' ? '; its log says whether a file has been damaged' : '';
      throw new ChaosError(`${to.unit} does not answer${doubt}`);
    }
    await timers.sleep(pollInterval);
  }
}

async function requireHealthy(
  cluster: ChaosCluster,
  { signal }: Round,
  instances: readonly ServiceInstance[],
  timeout: Milliseconds,
): Promise<void> {
  const problem = await lastingProblem(cluster, instances, timeout, signal);
  if (problem !== undefined) throw refusal(problem);
}

async function awaitRepair(cluster: ChaosCluster, { signal, warn }: Round, target: ServiceInstance): Promise<void> {
  const problem = await lastingProblem(cluster, [target], repairTimeout, signal);
  if (problem !== undefined && !signal.aborted) warn(`${formatDuration(repairTimeout)} after ${kind}, ${problem}`);
}

/** `undefined` as soon as all of them are healthy. */
async function lastingProblem(
  cluster: ChaosCluster,
  instances: readonly ServiceInstance[],
  timeout: Milliseconds,
  signal: AbortSignal,
): Promise<string | undefined> {
  const problemOf = async (one: ServiceInstance) => {
    const problem = await problemOfInstance(cluster, one);
    return problem === undefined ? [] : `${one.unit} is not healthy (${problem})`;
  };
  let text = '';
  const areHealthy = await pollUntil(cluster, { timeout, interval: pollInterval, signal }, async () => {
    text = (await Promise.all(instances.map(problemOf))).flat().join(', ');
    return text === '';
  });
  return areHealthy ? undefined : text;
}

function refusal(reason: string): ChaosError {
  return new ChaosError(`${kind} needs intact other copies, but ${reason}`);
}
