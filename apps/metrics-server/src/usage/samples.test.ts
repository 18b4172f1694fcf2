import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { parseSamples, usagesBetween } from './samples.ts';

const labels = '{container="web",namespace="shop",pod="a"}';
const page = (at: number, cpu: unknown, started = 1) => `# TYPE container_cpu_usage_seconds_total counter
container_cpu_usage_seconds_total${labels} ${cpu} ${at}
container_memory_working_set_bytes${labels} 1.024e+06 ${at}
container_start_time_seconds${labels} ${started}`;
const usage = (before: string, now: string) => usagesBetween(parseSamples(before), parseSamples(now)).get('shop/a/web');

it.each([
  ['between two looks', page(10_000, 1), page(20_000, 6), 5e8],
  ['of a new container since its start', '', page(5000, 1), 2.5e8],
  ['of a restarted one too', page(10_000, 1), page(20_000, 2, 18), 1e9],
  ['not of the same look twice', page(10_000, 1), page(10_000, 1), undefined],
  ['not of a counter that went back', page(10_000, 2), page(20_000, 1), undefined],
])('measures usage %s', (_title, before, now, nanoCores) => {
  expect(usage(before, now)).toEqual(nanoCores && expect.objectContaining({ nanoCores, memoryBytes: 1_024_000 }));
});

it('makes a whole number or nothing of whatever a kubelet says', async () => {
  const holds = (cpu: unknown) => Number.isInteger(usage('', page(5000, cpu))?.nanoCores ?? 0);
  await fc.assert(fc.property(fc.oneof(fc.string(), fc.double()), holds), { seed: 1, numRuns: 300 });
});
