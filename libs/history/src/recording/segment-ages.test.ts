import { expect, it } from '@jest/globals';
import { registryv1 } from '@orrery/proto';
import { VirtualTime, virtualHost } from '@orrery/runtime';
import { Recording } from './recording.ts';

const hourMs = 3_600_000;

it("removes history by real time, whatever the cluster's clock does, also across restarts", async () => {
  const [time, real] = [new VirtualTime(), new VirtualTime()];
  const host = { ...virtualHost({ seed: 1, time }), real: { clock: real, timers: real } };
  const recording = () => new Recording(host, { bytesMax: 2 ** 30, ageMaxMs: 24 * hourMs });
  await recording().checkpoint({ revision: 1, timeMs: time.now() }, []);
  let revision = 1;
  const firstRevisionAfter = async (clock: VirtualTime, hours: number): Promise<number> => {
    await clock.advance(hours * hourMs);
    const restarted = recording();
    await restarted.open();
    restarted.add(registryv1.Event.fromPartial({ revision: ++revision, commitTimeMs: time.now() }));
    await restarted.maintain();
    return (await restarted.span()).first.revision;
  };

  expect(await firstRevisionAfter(real, 4)).toBe(1);
  expect(await firstRevisionAfter(time, 28)).toBe(1);
  expect(await firstRevisionAfter(time, 28)).toBe(1);
  expect(await firstRevisionAfter(real, 23)).toBe(1);
  expect(await firstRevisionAfter(real, 2)).toBe(2);
});
