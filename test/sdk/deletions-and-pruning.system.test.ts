import { describe, expect, it } from '@jest/globals';
import { ConfigMap } from '@orrery/api';
import { may, requeueAfter, type SyncContext } from '@orrery/controller';
import { manifestsOf, Webhook } from '@orrery/operator';
import { operatorService } from '@orrery/operator/nest';
import { type ReconcilerTest, testReconciler } from '@orrery/testing';
import { Note } from './known-bugs.ts';
import { noteReconciler, notesOperator, OperatorBed } from './operator-bed.ts';
import { keyNamed } from './shop.fixture.ts';

const bed = new OperatorBed();
const notes = () => Note.client(bed.cluster.api);

describe("prune: 'when-done', after a run that no longer applies a child", () => {
  type End = (context: SyncContext<Note>) => ReturnType<typeof requeueAfter> | undefined;
  const after =
    (delay: number): End =>
    () =>
      requeueAfter(delay);
  const ready =
    (isReady: boolean, delay: number): End =>
    ({ setCondition }) => {
      setCondition('Ready', isReady, 'Checked');
      return requeueAfter(delay);
    };
  const untilExpiry: End = ({ now }) => requeueAfter(Date.UTC(2100, 0) - now());

  it.each<[string, string, End, End]>([
    ['deletes', 'requeues periodically', after(60_000), after(60_000)],
    ['deletes', 'counts down to an expiry', untilExpiry, untilExpiry],
    ['deletes', 'is Ready', ready(true, 5_000), ready(true, 7_000)],
    ['keeps', 'waits, however long', () => undefined, after(600_000)],
    ['keeps', 'waits beside a periodic requeue', after(600_000), after(60_000)],
    ['keeps', 'polls', after(5_000), after(5_000)],
    ['keeps', 'is not Ready', ready(true, 60_000), ready(false, 60_000)],
  ])('%s it if sync %s', async (outcome, _, whole, partial) => {
    const sync = async ({ spec }: Note, context: SyncContext<Note>) => {
      await context.apply(ConfigMap, { data: spec });
      if (spec.text !== 'both') return partial(context);
      await context.apply(ConfigMap, { metadata: { name: 'second' } });
      return whole(context);
    };
    await bed.deploy(notesOperator({ owns: [ConfigMap], prune: 'when-done' }, { sync }));
    await bed.after(notes().create('a', { text: 'both' }));
    await bed.after(notes().patch('a', { text: 'first' }));
    await bed.cluster.time.advance('3m');
    expect((await bed.cluster.api.get(ConfigMap, keyNamed('second'))) ? 'keeps' : 'deletes').toBe(outcome);
  });
});

it('a webhook that has become stricter lets a finalizer be removed, and nothing else be changed', async () => {
  let isStrict = false;
  let failure: Error | undefined = new Error('the bucket is not empty');
  @Webhook({ for: Note })
  class Rule {
    validate() {
      if (isStrict) throw new Error('no longer allowed');
    }
  }
  const finalize = () => (failure ? Promise.reject(failure) : undefined);
  await bed.deploy(notesOperator({}, { sync() {}, finalize }, { webhooks: [Rule] }));
  await bed.after(notes().create('a', { text: 'old' }));
  isStrict = true;
  await bed.after(notes().delete('a'));
  expect((await notes().get('a'))?.metadata.annotations?.['orrery.dev/finalize-error']).toContain(failure.message);
  const body = { metadata: { finalizers: null }, spec: { text: 'smuggled' } };
  const smuggling = bed.cluster.api.patch(Note, keyNamed('a'), { type: 'merge', body });
  await expect(bed.cluster.settle(smuggling)).rejects.toThrow('no longer allowed');
  failure = undefined;
  await bed.cluster.time.advance('10s');
  expect(await notes().get('a')).toBeUndefined();
});

it('the webhook of a killed service stops answering', async () => {
  @Webhook({ for: Note })
  class Lenient {
    validate() {}
  }
  const cluster = await bed.start({
    services: ['storage', 'apiserver'],
    moreServices: [operatorService(notesOperator({}, { sync() {} }, { webhooks: [Lenient] }))],
  });
  await bed.after(notes().create('a', { text: 'one' }));
  await cluster.crash('notes-1');
  await expect(cluster.settle(notes().create('b', { text: 'two' }))).rejects.toThrow('failed calling webhook');
});

it('testReconciler finds a finalizer that fails in a terminating namespace', async () => {
  const reconciler = (isBuggy: boolean) =>
    noteReconciler(
      { rights: [may('create', ConfigMap)] },
      {
        sync() {},
        async finalize({ metadata: { namespace } }: Note, { api }: SyncContext<Note>) {
          if (isBuggy) await api.create(ConfigMap, { metadata: { namespace, generateName: 'gone-' } });
        },
      },
    );
  const test: ReconcilerTest = {
    cluster: { nodes: 0, skipIdle: true },
    steps: [{ name: 'create', act: (api) => Note.client(api).create('a', { text: 'one' }) }],
    replay: 'delete-namespace',
  };
  await expect(testReconciler(reconciler(true), test)).rejects.toThrow(
    /a finalizer keeps the namespace from being deleted[\s\S]*Its finalize throws: .* it is being terminated/,
  );
  expect((await testReconciler(reconciler(false), test)).faults).toEqual({ 'delete-namespace': 1 });
});

it('an operator with namespaces has no empty ClusterRole', () => {
  const operator = notesOperator({}, { sync() {} }, { namespaces: ['east'] });
  const kinds = manifestsOf(operator).map(({ object }) => (object as { kind?: string }).kind);
  expect(kinds.filter((kind) => kind?.includes('Role'))).toEqual(['Role', 'RoleBinding', 'Role', 'RoleBinding']);
});
