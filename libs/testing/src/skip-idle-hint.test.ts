import { expect, it, jest } from '@jest/globals';
import { startCluster } from './start-cluster.ts';

it('the first long advance without skipIdle prints a hint', async () => {
  const write = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
  const hintsAfter = async (duration: string, skipIdle?: boolean) => {
    const cluster = await startCluster({
      services: ['storage', 'apiserver'],
      ...(skipIdle !== undefined && { skipIdle }),
    });
    await cluster.clock.advance(duration).finally(() => cluster.close());
    return write.mock.calls.filter(([text]) => String(text).includes('startCluster({ skipIdle: true })')).length;
  };
  const counts = [
    await hintsAfter('29m'),
    await hintsAfter('30m', false),
    await hintsAfter('30m'),
    await hintsAfter('30m'),
  ];
  write.mockRestore();
  expect(counts).toEqual([0, 0, 1, 1]);
});
