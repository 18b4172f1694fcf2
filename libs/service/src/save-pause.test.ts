import { expect, it } from '@jest/globals';
import { VirtualTime } from '@orrery/runtime';
import { SavePause } from './save-pause.ts';

const begin = { durationMs: 60_000, continues: false };

it('a pause begins when the work in progress is done, and holds back later work until its end', async () => {
  const time = new VirtualTime();
  const pause = new SavePause({ timers: time });
  const steps: string[] = [];
  const earlier = pause.guard(() => time.sleep(1_000).then(() => steps.push('earlier work')));
  const begun = pause.carryOut(begin).then(() => steps.push('paused'));
  const later = pause.guard(async () => steps.push('later work'));
  await time.advance(10_000);
  steps.push('end');
  await Promise.all([earlier, begun, pause.carryOut({ durationMs: 0, continues: true }), later]);
  expect(steps).toEqual(['earlier work', 'paused', 'end', 'later work']);
});

it('a pause that nobody renews ends by itself, and its sender learns of that', async () => {
  const time = new VirtualTime();
  const pause = new SavePause({ timers: time });
  await pause.carryOut(begin);
  await time.advance(50_000);
  await pause.carryOut({ ...begin, continues: true });
  await time.advance(50_000);
  expect(pause.end).toBeDefined();
  await time.advance(10_001);
  expect(pause.end).toBeUndefined();
  await expect(pause.carryOut({ ...begin, continues: true })).rejects.toThrow('no longer paused');
});
