import { expect, it } from '@jest/globals';
import { systemProcesses } from '../process/system-processes.ts';

/** In a process of its own, whose heap grows by about 300 MB and is then dropped. */
const script = `
  import { releaseMemoryWhenIdle } from ${JSON.stringify(new URL('./idle-memory.ts', import.meta.url).href)};
  // The event loop's utilization counts from its first turn.
  await new Promise((resolve) => setTimeout(resolve));
  let tick;
  releaseMemoryWhenIdle({ every: (_, callback) => { tick = callback; } }, { debug() {} });
  const heapMb = () => process.memoryUsage().heapTotal / 1e6;
  globalThis.kept = Array.from({ length: 3_000 }, () => new Array(12_000).fill(0.5));
  globalThis.kept = undefined;
  tick();
  const busy = heapMb();
  await new Promise((resolve) => setTimeout(resolve, 200));
  tick();
  console.log(JSON.stringify({ busy, idle: heapMb() }));`;

/** Its 64 MiB stay in use, so that no collection brings the process back to its first size. */
const grownForGood = `
  import { releaseMemoryWhenIdle } from ${JSON.stringify(new URL('./idle-memory.ts', import.meta.url).href)};
  await new Promise((resolve) => setTimeout(resolve));
  const ticks = [];
  const collections = { usual: 0, heapTooLarge: 0 };
  const timers = { every: (_, callback) => ticks.push(callback) };
  releaseMemoryWhenIdle(timers, { debug: () => collections.heapTooLarge++ }, 1024);
  releaseMemoryWhenIdle(timers, { debug: () => collections.usual++ });
  globalThis.kept = Buffer.alloc(64 * 1024 ** 2, 1);
  for (let interval = 0; interval < 12; interval++) {
    await new Promise((resolve) => setTimeout(resolve, 100));
    for (const tick of ticks) tick();
  }
  console.log(JSON.stringify(collections));`;

it('stops collecting once the process no longer grows, and spares a large heap the pause', async () => {
  const { stdout } = await systemProcesses.run(process.execPath, ['--input-type=module', '--eval', grownForGood]);
  expect(JSON.parse(stdout)).toEqual({ usual: 4, heapTooLarge: 0 });
}, 30_000);

it('releases a dropped heap after an idle interval, and not after a busy one', async () => {
  const { stdout } = await systemProcesses.run(process.execPath, ['--input-type=module', '--eval', script]);
  const { busy, idle } = JSON.parse(stdout);
  expect(busy).toBeGreaterThan(250);
  expect(idle).toBeLessThan(50);
});
