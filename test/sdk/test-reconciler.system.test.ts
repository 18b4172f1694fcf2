import { expect, it } from '@jest/globals';
import { type ReconcilerBugError, testReconciler } from '@orrery/testing';
import { knownBugs } from './known-bugs.ts';

const { reconciler, test } = knownBugs['takes the first of two objects as a sign of both'];
const bugOf = (...given: Parameters<typeof testReconciler>) =>
  testReconciler(...given).then(
    () => Promise.reject(new Error('no bug was found')),
    (error: ReconcilerBugError) => error,
  );

it('tells the story of a bug, and the same one in a replay', async () => {
  const bug = await bugOf(reconciler(true), { ...test, seed: 7 });
  expect(bug.message.split('\n', 5).map((line) => line.replace(/^ +[\d.]+s +/, ''))).toEqual([
    'note: the check of "create with "one"" does not hold, after kill-after-write',
    '',
    'test        create with "one"',
    'controller  apply secrets default/a: made a',
    'FAULT       the controller is killed before the response reaches it, and starts again',
  ]);
  expect((await bugOf(reconciler(true), { ...test, ...bug.replay })).message).toBe(bug.message);
});

it('leaves the faults that do not matter out of a story', async () => {
  const swallowing = knownBugs['swallows an error'];
  const { message } = await bugOf(swallowing.reconciler(true), { ...swallowing.test, replay: 'error' });
  expect(message.match(/FAULT/g)).toHaveLength(1);
});

it.each([
  [{ steps: [] }, 'needs steps'],
  [{ steps: [{ name: 'a', act() {}, chek() {} }] }, 'has no option "chek"'],
  [{ without: ['fire'] }, 'without[0] must be one of'],
  [{ failOn: ['lost-nod'] }, 'did you mean "lost-'],
  [{ failOn: true }, 'failOn must be an array'],
  [{ replay: 'mix 9' }, 'there is no trial "mix 9"'],
])('refuses %j', async (wrong: object, message) => {
  await expect(testReconciler(reconciler(false), { ...test, ...wrong })).rejects.toThrow(message);
});
