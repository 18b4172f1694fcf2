import { expect, it } from '@jest/globals';
import { MemoryLogger, VirtualTime } from '@orrery/runtime';
import { PartList } from './part-list.ts';

function partList() {
  const [timers, logger] = [new VirtualTime(), new MemoryLogger()];
  return { timers, logger, parts: new PartList({ timers, logger }) };
}

it('names the part that is slow to start, for timeouts and in the log', async () => {
  const { timers, logger, parts } = partList();
  const gate = Promise.withResolvers<void>();
  const started = parts.start({ quick: {}, absent: undefined, slow: { start: () => gate.promise }, later: {} });
  await timers.advance(10_000);
  expect(parts.obstacles()).toEqual(['the launcher: waiting for its part "slow" to start']);
  expect(logger.lines).toMatchObject([{ message: 'waiting for a part', fields: { part: 'slow', step: 'start' } }]);
  gate.resolve();
  await started;
  expect(parts.obstacles()).toEqual([]);
});

it('logs the name of a part that fails to stop, and stops the others', async () => {
  const { logger, parts } = partList();
  const stopped: string[] = [];
  await parts.start({
    first: { stop: () => void stopped.push('first') },
    broken: { stop: () => Promise.reject(new Error('stuck')) },
  });
  await expect(parts.startup.stop()).rejects.toThrow('stuck');
  expect(stopped).toEqual(['first']);
  expect(logger.lines).toMatchObject([{ message: 'part failed', fields: { part: 'broken', step: 'stop' } }]);
});
