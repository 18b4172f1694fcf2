import { execFileSync } from 'node:child_process';
import { expect, it } from '@jest/globals';
import { heapEnvironment, withFixedMmapThreshold } from './heap-environment.ts';

const script = `
const kept = [];
for (let index = 0; index < 500_000; index++) kept[index % 50_000] = { index, list: [index] };
const young = v8.getHeapSpaceStatistics().find((space) => space.space_name === 'new_space');
JSON.stringify({ youngMiB: young.space_size / 2 ** 20, cacheTag: v8.cachedDataVersionTag() })`;

const measure = (env: Record<string, string>): { youngMiB: number; cacheTag: number } =>
  JSON.parse(execFileSync(process.execPath, ['-p', script], { env, encoding: 'utf8' }));

it("limits a small service's young generation, and leaves Node's code cache valid", () => {
  const [usual, small] = [measure({}), measure(heapEnvironment('kubelet', {}))];
  expect(usual.youngMiB).toBeGreaterThan(4);
  expect(small.youngMiB).toBeLessThanOrEqual(4);
  expect(small.cacheTag).toBe(usual.cacheTag);
});

it("keeps the user's other options", () => {
  expect(heapEnvironment('apiserver', { NODE_OPTIONS: '--cpu-prof', HOME: '/home/a' })).toEqual({
    NODE_OPTIONS: expect.stringMatching(/^--max-semi-space-size=16 .* --cpu-prof$/),
    MALLOC_ARENA_MAX: '2',
    HOME: '/home/a',
  });
});

it.each<Record<string, string>>([
  { NODE_OPTIONS: '--max-semi-space-size=32', MALLOC_ARENA_MAX: '8' },
  { NODE_OPTIONS: '--min_semi_space_size=32', GLIBC_TUNABLES: 'glibc.malloc.arena_max=8' },
])("does not override the user's settings %j", (own) => {
  expect(heapEnvironment('kubelet', own)).toEqual(own);
});

it.each<[Record<string, string>, string | undefined]>([
  [{}, '131072'],
  [{ MALLOC_MMAP_THRESHOLD_: '4096' }, '4096'],
  [{ GLIBC_TUNABLES: 'glibc.malloc.mmap_threshold=4096' }, undefined],
])('gives a service that inherits %j the mmap threshold %s', (own, expected) => {
  expect(heapEnvironment('storage', withFixedMmapThreshold(own)).MALLOC_MMAP_THRESHOLD_).toBe(expected);
});
