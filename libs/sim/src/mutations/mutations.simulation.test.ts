import { expect, it } from '@jest/globals';
import { simulateStorage } from '../campaign/simulate-storage.ts';
import { MUTATIONS } from './mutations.ts';

/** Enough for most bugs to show; a seed costs less than half of what one with ten minutes does. */
const SAFETY_MS = 4 * 60_000;
const SEEDS_MAX = 200;
const PATIENCE_MS = 30 * 60_000;
/** Of elections, the WAL, watches and the etcd API; the long tests plant all. */
const sample = [
  'vote-twice',
  'write-without-fsync',
  'watch-begins-late',
  'header-after-read',
  'progress-before-cancellation',
];
const planted = process.env.ORRERY_TEST_LONG === undefined ? sample : ['all'];

it.each(planted)(
  `of ${MUTATIONS.length} planted bugs, finds %s within ${SEEDS_MAX} seeds [1 of bugs]`,
  async (name) => {
    const said: string[] = [];
    const isEachFound = await simulateStorage({
      from: 1,
      count: SEEDS_MAX,
      safetyMs: SAFETY_MS,
      jobs: name === 'all' ? 2 : 1,
      linesMax: 0,
      tellStory: false,
      mutation: name === 'all' ? undefined : name,
      allMutations: name === 'all',
      say: (line) => said.push(line),
    });
    expect(isEachFound ? '' : said.join('\n')).toBe('');
  },
  PATIENCE_MS,
);
