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

it('releases a dropped heap after an idle interval, and not after a busy one', async () => {
  const { stdout } = await systemProcesses.run(process.execPath, ['--input-type=module', '--eval', script]);
  const { busy, idle } = JSON.parse(stdout);
  expect(busy).toBeGreaterThan(250);
  expect(idle).toBeLessThan(50);
});
