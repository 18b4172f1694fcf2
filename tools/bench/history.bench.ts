import { fileURLToPath } from 'node:url';
import { runProgram } from './cluster/child-process.ts';
import { lookupFigures } from './history/lookups.ts';
import type { RunResult, Variant } from './history/measure-run.ts';
import type { Bench, Benchmark, Figure } from './report/figure.ts';
import { standingTargets } from './report/standing-targets.ts';

/** `ORRERY_HISTORY_SCALE=0.05` tries the benchmark in seconds. */
const scale = Number(process.env.ORRERY_HISTORY_SCALE ?? 1);
const revisions = Math.ceil(1_000_000 * scale);
const pods = Math.ceil(2_000 * scale);
/** No further round begins after it. */
const roundsTimeMs = 100_000 * scale;
const variants: readonly Variant[] = ['neither', 'causes', 'causes and recorder'];

export const history: Benchmark = {
  name: 'history',
  about: `lookups among ${revisions} recorded revisions; a Deployment of ${pods} pods with and without causes and recorder`,
  async run(bench: Bench): Promise<Figure[]> {
    return [...(await lookupFigures(revisions, bench)), ...(await costFigures(bench))];
  },
};

/** The variants alternate, each in a new process, and the best run of each counts. */
async function costFigures({ progress }: Bench): Promise<Figure[]> {
  const script = fileURLToPath(new URL('./history/measure-run.ts', import.meta.url));
  const best = new Map<Variant, number>();
  for (const started = performance.now(); performance.now() - started < roundsTimeMs; ) {
    for (const variant of variants) {
      const result: RunResult = JSON.parse(await runProgram(process.execPath, [script, variant, String(pods)]));
      best.set(variant, Math.max(best.get(variant) ?? 0, result.podsPerSecond));
      progress(
        `${variant}: ${result.podsPerSecond.toFixed(0)} pods/s, ${result.cpuMsPerPod.toFixed(2)} ms of CPU each`,
      );
    }
  }
  const rateOf = (variant: Variant) => best.get(variant) ?? Number.NaN;
  return variants.slice(1).map((variant) => ({
    name: `history: throughput cost of ${variant}`,
    value: 100 * (1 - rateOf(variant) / rateOf('neither')),
    unit: '%',
    target: standingTargets.historyCostPercent,
    note: `${rateOf(variant).toFixed(0)} against ${rateOf('neither').toFixed(0)} pods/s, in one process with disks in memory`,
  }));
}
