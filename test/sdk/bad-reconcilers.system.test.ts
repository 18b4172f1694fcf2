import { afterEach, describe, expect, it } from '@jest/globals';
import { type ApiObject, ConfigMap, Deployment, resourceType, Secret } from '@orrery/api';
import { Reconciler, type ReconcilerOptions, type SyncContext, type SyncResult } from '@orrery/controller';
import { defineOperator } from '@orrery/operator';
import type { TestCluster } from '@orrery/testing';
import { startQuietCluster } from '../support/quiet-cluster.ts';
import { Note } from './known-bugs.ts';
import { keyNamed } from './shop.fixture.ts';

const Missing = resourceType<ApiObject>('nowhere.example.org', 'v1', 'things');
const forEver = () => new Promise<void>(() => {});

let cluster: TestCluster;
afterEach(() => cluster.close());

async function run(sync: (context: SyncContext<Note>) => SyncResult, options: ReconcilerOptions<Note> = {}) {
  @Reconciler({ for: Note, ...options })
  class BadReconciler {
    sync(_: Note, context: SyncContext<Note>) {
      return sync(context);
    }
  }
  const manager = options.owns?.includes(Deployment) ? (['controller-manager'] as const) : [];
  cluster = await startQuietCluster({ services: ['storage', 'apiserver', ...manager], patience: '10s' });
  await cluster.deploy(defineOperator({ name: 'bad', reconcilers: [BadReconciler] }));
  await Note.client(cluster.api).create('a', { text: 'one' });
}

const complaints = () =>
  cluster.log.lines
    .filter(({ level, fields }) => fields.unit === 'test/bad' && (level === 'warn' || level === 'error'))
    .map(({ message, fields }) => ({ message, ...fields }));

async function expectOneMessage(within: string, message: string, advice: string) {
  await cluster.time.advance(within);
  expect(complaints()).toMatchObject([
    { message, controller: 'bad', key: 'default/a', advice: expect.stringContaining(advice) },
  ]);
}

describe('one message names controller, object and the way out for a reconciler that', () => {
  it.each<[string, (context: SyncContext<Note>) => Promise<unknown>, string]>([
    ['throws', () => Promise.reject('no luck'), 'TerminalError'],
    ['has no rights', ({ api }) => api.get(Secret, keyNamed('key')), 'may(verb, Kind)'],
    ['applies what it does not own', ({ apply }) => apply(Secret, {}), "mend the reconciler's code"],
    ['lists a kind that does not exist', () => cluster.api.list(Missing), 'CustomResourceDefinition'],
  ])('%s', async (_, work, advice) => {
    await run(async (context) => void (await work(context)));
    await expectOneMessage('5s', 'reconcile failed', advice);
  });

  it('never returns', async () => {
    await run(forEver);
    await expectOneMessage('5m', 'reconcile does not return', 'requeueAfter');
  });

  it('writes its status in a circle', async () => {
    let runs = 0;
    await run(({ setStatus }) => setStatus({ done: String(++runs) }));
    await expectOneMessage('11s', 'reconcile writes in a circle', 'write only what differs');
    expect(runs).toBe(52);
  });

  it('writes in a circle in which a built-in controller takes part [long]', async () => {
    let runs = 0;
    await run(async ({ apply }) => void (await apply(Deployment, { spec: podsOf(`web:${++runs}`) })), {
      owns: [Deployment],
    });
    await expectOneMessage('11s', 'reconcile writes in a circle', 'write only what differs');
    expect(cluster.log.lines.filter(({ level }) => level === 'error')).toHaveLength(1);
  });

  it('makes and deletes an object in turn', async () => {
    await run(
      async ({ apply, cached }) => {
        if (cached(ConfigMap).get(keyNamed('a')) === undefined) await apply(ConfigMap, {});
      },
      { owns: [ConfigMap], prune: true },
    );
    await expectOneMessage('11s', 'reconcile writes in a circle', 'write only what differs');
  });

  it('owns a kind that does not exist', async () => {
    await expect(run(() => {}, { owns: [Missing] })).rejects.toThrow(
      /controller "bad", things.nowhere.example.org: .*cluster.define/,
    );
    expect(complaints()).toMatchObject([{ controller: 'bad', resource: 'things', advice: expect.any(String) }]);
  });
});

it('gives up a run at its timeout, and lets it write no more', async () => {
  const runs: SyncContext<Note>[] = [];
  await run((context) => (runs.push(context) === 1 ? forEver() : undefined), { timeout: 1000, owns: [ConfigMap] });
  await cluster.time.advance('2s');
  expect(runs.map(({ signal }) => signal.aborted)).toEqual([true, false]);
  await expect(runs[0]?.apply(ConfigMap, {})).rejects.toThrow('the run was aborted');
});

it('takes neither many changes of a user nor a long run that writes for a fault', async () => {
  let runs = 0;
  await run(
    async ({ apply, cached }) => {
      for (; runs < 3; runs++) await Promise.all([apply(ConfigMap, {}), cluster.time.sleep(60_000)]);
      await apply(ConfigMap, { data: cached(Note).get(keyNamed('a'))?.spec });
    },
    { owns: [ConfigMap] },
  );
  await cluster.time.advance('3m');
  for (let count = 0; count < 150; count++) await Note.client(cluster.api).patch('a', { text: String(count) });
  await cluster.time.settle();
  expect(complaints()).toEqual([]);
});

function podsOf(image: string): Deployment['spec'] {
  const labels = { app: 'a' };
  return {
    replicas: 0,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [{ name: 'a', image }] } },
  };
}
