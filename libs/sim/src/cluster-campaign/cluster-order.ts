import { fileURLToPath } from 'node:url';
import type { WorkerProgram } from '../campaign/worker-process.driver.ts';
import type { ClusterSimulation, SimulatedRun } from '../cluster-model/cluster-simulation.ts';

/** One seed for a worker. */
export interface ClusterOrder
  extends Pick<ClusterSimulation, 'seed' | 'steps' | 'version' | 'shrinkRuns' | 'patience'> {
  /** The planted bug that is switched on. */
  readonly mutation?: string;
  /** The only fault that is injected. */
  readonly fault?: string;
}

export type ClusterOutcome =
  | { readonly kind: 'passed'; readonly run: SimulatedRun }
  | { readonly kind: 'failed'; readonly check: string; readonly text: string }
  /** The worker hung or exited. */
  | { readonly kind: 'crashed'; readonly text: string };

export type ClusterReport = ClusterOutcome & { readonly cpuMs: number };

export interface ClusterCampaign {
  /** The first seed. */
  readonly from: number;
  readonly count: number;
  readonly steps?: number;
  readonly fault?: string;
  readonly version?: string;
  /** Worker processes. */
  readonly jobs: number;
  readonly say: (line: string) => void;
}

export function clusterWorker(product: 'original' | 'mutated'): WorkerProgram<ClusterOrder, ClusterReport> {
  return {
    file: fileURLToPath(import.meta.url.replace('cluster-order', 'cluster-worker.driver')),
    args: [product],
    // A run's objects then die young.
    nodeFlags: ['--min-semi-space-size=64', '--max-semi-space-size=64'],
    runMsMax: 30 * 60_000,
    failed: ({ seed }, problem) => ({ kind: 'crashed', text: `seed ${seed}: ${problem}`, cpuMs: 0 }),
  };
}

export function* seedsOf({ from, count }: ClusterCampaign): Generator<number> {
  for (let seed = from; seed < from + count; seed++) yield seed;
}

export function firstLine(text: string): string {
  return text.split('\n', 1)[0] ?? '';
}
