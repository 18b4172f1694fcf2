import { expect, it } from '@jest/globals';
import { VirtualTime, virtualHost } from '@orrery/runtime';
import { ClockReadings } from './clock-readings.ts';

it('places times of a clock that was advanced before a run, and during it', async () => {
  const [time, cluster] = [new VirtualTime(0), new VirtualTime(3_600_000)];
  const readings = new ClockReadings({ host: virtualHost({ seed: 1, time }), clusterNow: async () => cluster.now() });
  for (const passed of [0, 1_000, 60_000]) {
    await Promise.all([time.advance(1_000), cluster.advance(passed)]);
    await readings.take();
  }

  const places = [-500, 250, 31_000, 61_200].map((offset) => readings.runnerTimeOf(3_600_000 + offset));
  expect(places).toEqual([500, 1_250, 2_500, 3_200]);
});
