import { expect, it } from '@jest/globals';
import { VirtualTime, virtualHost } from '@orrery/runtime';
import { Watchdog } from './watchdog.ts';

const never = 1e9;

/** `latencies`: how long each process takes to respond. */
function cluster(latencies: Record<string, number>) {
  const time = new VirtualTime();
  const host = virtualHost({ time, seed: 1 });
  const state = { isBrokerSilent: false, stalledMs: 0, holder: undefined as string | undefined };
  const clock = { now: () => host.clock.now(), monotonic: () => host.clock.monotonic() + state.stalledMs };
  const isBrokerSilent = async () => state.isBrokerSilent;
  const watchdog = new Watchdog({ limit: 30_000, host: { ...host, clock }, isBrokerSilent });
  const killed: string[] = [];
  for (const name of Object.keys(latencies))
    watchdog.watch({
      name,
      processId: 1,
      ping: (timeout) => {
        const latency = latencies[name] ?? 0;
        return host.timers.sleep(Math.min(latency, timeout)).then(() => latency < timeout);
      },
      holder: async () => state.holder,
      kill: () => void killed.push(name),
    });
  watchdog.start();
  const killedAfter = (duration: string) => time.advance(duration).then(() => [...killed]);
  return { state, killedAfter };
}

it.each<[Record<string, number>, string[]]>([
  [{ a: never, b: 1, c: 1 }, ['a']],
  [{ a: never }, ['a']],
  [{ a: 25_000, b: 1, c: 1 }, []],
  [{ a: never, b: never, c: never, d: 1 }, []],
])('with the latencies %j it kills %j, and not before the limit', async (latencies, expected) => {
  const { killedAfter } = cluster(latencies);
  expect([await killedAfter('30s'), await killedAfter('5m')]).toEqual([[], expected]);
});

it.each([{ isBrokerSilent: true }, { holder: 'a debugger' }])('kills nothing while %j', async (excuse) => {
  const { state, killedAfter } = cluster({ a: never, b: 1 });
  Object.assign(state, excuse);
  expect(await killedAfter('5m')).toEqual([]);
  Object.assign(state, { isBrokerSilent: false, holder: undefined });
  expect(await killedAfter('40s')).toEqual(['a']);
});

it('counts anew after a stall of the launcher', async () => {
  const { state, killedAfter } = cluster({ a: never, b: 1 });
  await killedAfter('26s');
  state.stalledMs += 10_000;
  expect([await killedAfter('30s'), await killedAfter('10s')]).toEqual([[], ['a']]);
});
