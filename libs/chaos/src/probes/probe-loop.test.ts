import { expect, it } from '@jest/globals';
import { VirtualTime } from '@orrery/runtime';
import { type Attempt, ProbeLoop, type ProbeLoopOptions } from './probe-loop.ts';
import { ok, type Question } from './question.ts';

/** The first attempt hangs, and the others take 100 ms. */
function startLoop(options: Partial<ProbeLoopOptions>, traits: Partial<Question> = {}) {
  const time = new VirtualTime(0);
  const [begun, ended]: [Attempt[], Attempt[]] = [[], []];
  const ask: Question['ask'] = () => (begun.length === 1 ? new Promise(() => {}) : time.sleep(100).then(() => ok()));
  const loop = new ProbeLoop(
    { clock: time, timers: time },
    { claim: 'it responds', ask, ...traits },
    { interval: 500, timeout: 1_000, began: (one) => begun.push(one), ended: (one) => ended.push(one), ...options },
  );
  loop.start();
  return { time, loop, begun, ended };
}

it.each([
  [false, 'unknown'],
  [true, 'failing'],
])('waits for each attempt until its timeout (needsAnswer: %s)', async (needsAnswer, state) => {
  const { time, ended } = startLoop({}, { needsAnswer });
  await time.advance(2_000);
  expect(ended).toEqual([
    { askedAt: 0, answer: { state, message: 'no response within 1s', at: 1_000 } },
    { askedAt: 1_500, answer: { ...ok(), at: 1_600 } },
  ]);
});

it('sees a recovery behind an attempt that hangs, where attempts overlap', async () => {
  const { time, begun } = startLoop({ overlaps: true });
  await time.advance(900);
  expect(begun).toEqual([{ askedAt: 0 }, { askedAt: 500, answer: { ...ok(), at: 600 } }]);
});

it('stops once the pending attempt has ended, and reports it no more', async () => {
  const { time, loop, ended } = startLoop({});
  const stoppedAt = loop.stop().then(() => time.now());
  await time.advance(5_000);
  expect([await stoppedAt, ended, time.pendingTimers]).toEqual([1_000, [], 0]);
});
