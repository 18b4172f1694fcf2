import { expect, it } from '@jest/globals';
import { ConfigMap, Secret } from '@orrery/api';
import { may, Reconciler, requeueAfter, type SyncContext } from '@orrery/controller';
import { type ReconcilerTest, testReconciler } from '@orrery/testing';
import { knownBugs, Note } from './known-bugs.ts';

const { reconciler, test } = knownBugs['takes the first of two objects as a sign of both'];

it('asks "always" between two writes', async () => {
  const always: ReconcilerTest['always'] = async (api) =>
    (await api.list(ConfigMap, { namespace: 'default' })).items.length > 0;
  await expect(testReconciler(reconciler(false), { ...test, always })).rejects.toThrow('"always" does not hold');
});

it.each<[string, (context: SyncContext<Note>) => unknown]>([
  ['lacks a right', ({ api }) => api.list(Secret)],
  ['crashes', () => Reflect.get({}, 'missing').field],
  ['does not return', () => new Promise(() => {})],
  [
    'does not come to rest',
    ({ api, now }) => api.create(ConfigMap, { metadata: { namespace: 'default', name: `at-${now()}` } }),
  ],
  ['writes in a circle', ({ setStatus, now }) => setStatus({ done: String(now()) })],
])('finds a controller that %s', async (finding, work) => {
  @Reconciler({ for: Note, rights: [may('create', ConfigMap)] })
  class BadReconciler {
    async sync(_: Note, context: SyncContext<Note>) {
      await work(context);
      return requeueAfter(1000);
    }
  }
  await expect(testReconciler(BadReconciler, test)).rejects.toThrow(`${finding}, without any fault`);
});
