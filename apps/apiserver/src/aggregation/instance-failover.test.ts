import { expect, it } from '@jest/globals';
import { VirtualTime, virtualHost } from '@orrery/runtime';
import { InstanceFailover } from './instance-failover.ts';

const instances = ['a', 'b'].map((host) => ({ host, port: 1, simulated: false }));

/** The instances in `slow` respond to a request after a minute, and to no probe in time. */
function network(...slowHosts: string[]) {
  const time = new VirtualTime();
  const { timers } = virtualHost({ time, seed: 1 });
  const slow = new Set(slowHosts);
  const after = <T>(delay: number, value: T) => new Promise<T>((resolve) => timers.after(delay, () => resolve(value)));
  const failover = new InstanceFailover(timers, (host) =>
    slow.has(host) ? after(3_000, 'stalled') : after(1, 'open'),
  );
  const request = async (wait: string) => {
    const seen: string[] = [];
    void failover
      .send(instances, ({ host }, abandoned) => {
        seen.push(`to ${host}`);
        abandoned?.addEventListener('abort', () => seen.push(`not ${host}`));
        return after(slow.has(host) ? 60_000 : 1, host);
      })
      .then((host) => seen.push(`from ${host}`));
    await time.advance(wait);
    return seen;
  };
  return { slow, request, time };
}

it('leaves a stalled instance, and returns once it responds', async () => {
  const { slow, request, time } = network('a');
  expect(await request('4s')).toEqual(['to a', 'not a', 'to b', 'from b']);
  expect(await request('100ms')).toEqual(['to b', 'from b']);
  slow.clear();
  await time.advance('4s');
  await request('100ms');
  expect(await request('100ms')).toEqual(['to a', 'from a']);
});

it('leaves a request where it is when all instances are slow', async () => {
  expect(await network('a', 'b').request('61s')).toEqual(['to a', 'from a']);
});
