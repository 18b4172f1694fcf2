import { inMilliseconds } from '@orrery/runtime';
import type { Finding } from '@orrery/testing/trials';
import { convergenceChecks } from '../cluster-checks/convergence.ts';
import type { ClusterSimulation } from '../cluster-model/cluster-simulation.ts';
import type { ClusterWorld } from '../cluster-world/cluster-world.ts';
import { liftRestrictions } from './lift-restrictions.ts';
import type { LogChecker } from './log-checker.ts';
import { problemOf } from './own-check.ts';

/** A hot loop is reported without waiting for the timeout. */
const recoveryWritesMax = 2_000;
/** Longer than a request's timeout, and than the kubelet's status interval. */
const silenceMs = 15_000;
/** Longer than a leader's renewal interval. */
const pollMs = 3_000;

/** After the last step, the cluster has to converge and then stop writing. */
export async function checkRecovery(
  world: ClusterWorld,
  log: LogChecker,
  simulation: ClusterSimulation,
): Promise<void> {
  const { time } = world;
  const recoveryMsMax = inMilliseconds(simulation.patience ?? '18m');
  const start = { at: time.monotonic(), writes: log.writes };
  world.timeline.add('test', 'all faults are over: uncordon, resume, and delete the quota');
  while (world.finding === undefined) {
    const { revision } = log;
    liftRestrictions(world);
    await world.runFor(pollMs);
    const isSilent = time.monotonic() - Math.max(start.at, log.lastWrite.at) >= silenceMs;
    const isOverdue = time.monotonic() - start.at > recoveryMsMax || log.writes - start.writes > recoveryWritesMax;
    if (!isSilent && !isOverdue) continue;
    const finding =
      (await divergence(world, simulation)) ??
      (isSilent ? stall(log, revision) : { headline: 'silence', detail: `writes go on: ${log.lastWrite.text}` });
    if (finding === undefined) return;
    if (isOverdue) world.fail(finding.headline, finding.detail);
  }
}

/** A dead cluster is silent too. A live one renews its Leases. */
function stall(log: LogChecker, revision: number): Finding | undefined {
  return log.revision > revision
    ? undefined
    : { headline: 'the control plane recovers', detail: 'no Lease is renewed' };
}

async function divergence(
  { objects, nodes, runtimes }: ClusterWorld,
  { eventually = {} }: ClusterSimulation,
): Promise<Finding | undefined> {
  for (const [headline, [detail]] of Object.entries(convergenceChecks(objects, nodes, await runtimes.sandboxes())))
    if (detail !== undefined) return { headline, detail };
  for (const [headline, check] of Object.entries(eventually)) {
    const detail = problemOf(() => check(objects));
    if (detail !== undefined) return { headline, detail };
  }
  return undefined;
}
