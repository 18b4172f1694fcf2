import { Deployment } from '@orrery/api/objects';
import { startCluster, type TestCluster } from '@orrery/testing';
import { median } from '../report/statistics.ts';
import { exampleDeployment } from './example-objects.ts';

type Options = NonNullable<Parameters<typeof startCluster>[0]>;

export interface RolloutCost {
  /** The share of the baseline's throughput that is lost. */
  readonly percent: number;
  readonly note: string;
}

const nodes = 50;
const podsPerRollout = 40;
const warmUpRounds = 10;

/**
 * Compares test clusters with a baseline, by the CPU time of a rollout. A host's speed drifts by more than such costs within a minute, so the clusters
 * share one process and take turns with short rollouts. In virtual time, a cluster does nothing outside its turn.
 */
export async function rolloutCosts<Name extends string>(
  baseline: Options,
  variants: Record<Name, Options>,
  rounds: number,
): Promise<Record<Name, RolloutCost>> {
  const all = [baseline, ...Object.values<Options>(variants)];
  await using clusters = new AsyncDisposableStack();
  const runs: { readonly cluster: TestCluster; readonly cpuMs: number[] }[] = [];
  for (const options of all) {
    const cluster = clusters.adopt(await startCluster({ nodes, ...options }), (started) => started.close());
    runs.push({ cluster, cpuMs: [] });
  }
  for (let round = -warmUpRounds; round < rounds; round++) {
    const first = (round + warmUpRounds) % runs.length;
    for (const { cluster, cpuMs } of [...runs.slice(first), ...runs.slice(0, first)]) {
      const spentMs = await rollOut(cluster, `web-${round + warmUpRounds}`);
      if (round >= 0) cpuMs.push(spentMs);
    }
  }
  const [base = [], ...others] = runs.map(({ cpuMs }) => cpuMs);
  const costs = Object.keys(variants).map((name, index) => [name, costOf(others[index] ?? [], base)]);
  return Object.fromEntries(costs);
}

/** The median counts, since a full garbage collection lands in the turn of any cluster. */
function costOf(cpuMs: readonly number[], baseMs: readonly number[]): RolloutCost {
  const losses = cpuMs.map((spentMs, round) => 100 * (1 - (baseMs[round] as number) / spentMs));
  const [odd, even] = [1, 0].map((rest) => median(losses.filter((_, round) => round % 2 === rest)).toFixed(1));
  const perPod = (median(baseMs) / podsPerRollout).toFixed(1);
  return {
    percent: median(losses),
    note: `median of ${losses.length} rounds (odd ones ${odd}%, even ones ${even}%); ${perPod} ms of CPU per pod without`,
  };
}

async function rollOut(cluster: TestCluster, name: string): Promise<number> {
  const before = process.threadCpuUsage();
  await cluster.api.create(Deployment, exampleDeployment(name, podsPerRollout));
  const key = { namespace: 'default', name };
  await cluster.waitFor(Deployment, key, (current) => current?.status.readyReplicas === podsPerRollout);
  const { user, system } = process.threadCpuUsage(before);
  return (user + system) / 1_000;
}
