import { type WorkerProcess, withWorkers } from '../campaign/worker-process.driver.ts';
import type { ClusterMutation } from '../mutations/cluster-mutations.ts';
import {
  type ClusterCampaign,
  type ClusterOrder,
  type ClusterReport,
  clusterWorker,
  firstLine,
  seedsOf,
} from './cluster-order.ts';

/** Waiting out the longest backoff would be most of the cost. The same seed has to recover in this time without the bug. */
const patience = '40s';

type Worker = WorkerProcess<ClusterOrder, ClusterReport>;

/** A bug counts as found by a seed that fails the expected check with it, and passes without it. True if all are found. */
export async function findPlantedBugs(
  campaign: ClusterCampaign,
  mutations: readonly ClusterMutation[],
): Promise<boolean> {
  const search = new Search(campaign);
  const waiting = mutations.values();
  let found = 0;
  await withWorkers(clusterWorker('mutated'), campaign.jobs, async (worker) => {
    for (const mutation of waiting) if (await search.find(worker, mutation, mutations.length === 1)) found += 1;
  });
  campaign.say(`${found} of ${mutations.length} planted bugs found`);
  return found === mutations.length;
}

class Search {
  /** Runs without a bug, by seed. */
  private readonly controls = new Map<number, ClusterReport>();

  constructor(private readonly campaign: ClusterCampaign) {}

  async find(worker: Worker, { name, check, seed: known }: ClusterMutation, inFull: boolean): Promise<boolean> {
    const { say, steps, count } = this.campaign;
    for (const seed of new Set([known, ...seedsOf(this.campaign)])) {
      const order = { seed, steps, patience, mutation: name };
      const report = await worker.run({ ...order, ...(!inFull && { shrinkRuns: 0 }) });
      if (report.kind === 'crashed') {
        say(`${name}: ${report.text}`);
        return false;
      }
      if (report.kind === 'passed' || report.check !== check || !(await this.passes(worker, seed))) continue;
      say(`${name}: ${inFull ? report.text : firstLine(report.text)}`);
      return true;
    }
    say(`${name}: NOT found by "${check}" in ${count} seeds`);
    return false;
  }

  private async passes(worker: Worker, seed: number): Promise<boolean> {
    const report =
      this.controls.get(seed) ?? (await worker.run({ seed, steps: this.campaign.steps, patience, shrinkRuns: 0 }));
    this.controls.set(seed, report);
    return report.kind === 'passed';
  }
}
