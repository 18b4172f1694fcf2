import { withWorkers } from '../campaign/worker-process.driver.ts';
import { type ClusterCampaign, type ClusterReport, clusterWorker, firstLine, seedsOf } from './cluster-order.ts';

const progressEvery = 50;
/** Failures that are shrunk and printed in full. Later ones get one line. */
const shrunkMax = 1;

class Totals {
  readonly failed: number[] = [];
  seeds = 0;
  private cpuMs = 0;
  private simulatedMs = 0;
  private faults = 0;
  private revisions = 0;

  add(seed: number, report: ClusterReport): void {
    this.seeds += 1;
    this.cpuMs += report.cpuMs;
    if (report.kind === 'passed') {
      this.simulatedMs += report.run.simulatedMs;
      this.faults += report.run.faults;
      this.revisions += report.run.revisions;
    } else this.failed.push(seed);
  }

  get text(): string {
    const work = `${(this.simulatedMs / 3_600_000).toFixed(1)} simulated hours, ${this.faults} faults, ${this.revisions} revisions`;
    return `${this.failed.length} failed; ${work}; ${(this.cpuMs / this.seeds / 1000).toFixed(2)} s of CPU a seed`;
  }
}

/** Runs the campaign's seeds, and prints progress, failures and speed. True if all pass. */
export async function runClusterSeeds(campaign: ClusterCampaign): Promise<boolean> {
  const { from, count, steps, fault, version, jobs, say } = campaign;
  const seeds = seedsOf(campaign);
  const totals = new Totals();
  const elapsedMs = await withWorkers(clusterWorker('original'), jobs, async (worker) => {
    for (const seed of seeds) {
      const isShrunk = totals.failed.length < shrunkMax;
      const report = await worker.run({ seed, steps, fault, version, ...(!isShrunk && { shrinkRuns: 0 }) });
      totals.add(seed, report);
      if (report.kind !== 'passed') say(isShrunk ? `${report.text}\n` : firstLine(report.text));
      else if (count === 1) say(`${report.run.timeline}\n\nseed ${seed} passes; digest ${report.run.digest}`);
      if (totals.seeds % progressEvery === 0) say(`${totals.seeds} of ${count} seeds: ${totals.text}`);
    }
  });
  say(
    `seeds ${from} to ${from + count - 1}: ${totals.text}, ${Math.round((count * 3_600_000) / elapsedMs)} seeds an hour`,
  );
  const given = Object.entries({ steps, fault, 'kubernetes-version': version }).filter(([, value]) => value);
  const flags = given.map(([name, value]) => ` --${name} ${value}`).join('');
  for (const seed of totals.failed) say(`once more: npm run sim -- cluster --seed ${seed}${flags}`);
  return totals.failed.length === 0;
}
