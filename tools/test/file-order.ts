import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { type Cost, type Costs, costOf, recordedCosts } from './costs.ts';
import { sharesHost } from './needs.ts';

/** By what fraction of a run the last file of each kind has started. Only files that keep a core busy fill the end of a run. */
const lastStart = { exclusive: 0.8, waiting: 0.8, busy: 1 };

/** Jest's sequencer. */
export default class FileOrder {
  sort<Test extends { readonly path: string }>(tests: readonly Test[]): Test[] {
    const costs = recordedCosts(process.env.ORRERY_TEST_TIER ?? 'system');
    const starts = startsOf(
      tests.map(({ path }) => relative('.', path)),
      costs,
      (path) => sharesHost(path, readFileSync(path, 'utf8')),
    );
    const startOf = ({ path }: Test): number => starts.get(relative('.', path)) ?? 0;
    return tests.toSorted((one, other) => startOf(one) - startOf(other));
  }

  /** The order is the same on every host. */
  cacheResults(): void {}
}

/**
 * At what fraction of the run each file starts. Each kind is spread over the run, its longest files first: so files that take turns
 * seldom wait for each other, those that mostly wait leave their core to a busy one, and no long file starts last.
 */
export function startsOf(
  paths: readonly string[],
  costs: Costs,
  isExclusive: (path: string) => boolean,
): Map<string, number> {
  const files = paths
    .toSorted()
    .map((path) => ({ path, ...costOf(costs, path) }))
    .sort((one, other) => other.seconds - one.seconds);
  const starts = new Map<string, number>();
  for (const [kind, own] of Map.groupBy(files, (file) => (isExclusive(file.path) ? 'exclusive' : kindOf(file)))) {
    const total = own.reduce((sum, { seconds }) => sum + seconds, 0);
    let elapsed = 0;
    for (const { path, seconds } of own) {
      starts.set(path, (lastStart[kind] * elapsed) / total);
      elapsed += seconds;
    }
  }
  return starts;
}

function kindOf({ cpuSeconds, seconds }: Cost): 'waiting' | 'busy' {
  return cpuSeconds < 0.4 * seconds ? 'waiting' : 'busy';
}
