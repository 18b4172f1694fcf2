import { describe, expect, it } from '@jest/globals';
import { ConfigMap } from '@orrery/api';
import { controllerReference } from '@orrery/client';
import { type ReconcilerOptions, requeueAfter, type SyncContext } from '@orrery/controller';
import { defineKind, defineOperator, field } from '@orrery/operator';
import { Note } from './known-bugs.ts';
import { noteReconciler, notesOperator, OperatorBed } from './operator-bed.ts';
import { keyNamed } from './shop.fixture.ts';

const bed = new OperatorBed();
const notes = () => Note.client(bed.cluster.api);
const child = (name = 'a') => bed.cluster.api.get(ConfigMap, keyNamed(name));
const pruning = { owns: [ConfigMap], prune: true };
const keeping = {
  sync: async ({ spec }: Note, { apply }: SyncContext<Note>) =>
    void (await apply(ConfigMap, { data: { keep: spec.text } })),
};

describe('after a reconciler with a finalizer and two children', () => {
  async function upgradeTo(options: ReconcilerOptions<Note>, finalize?: () => void): Promise<void> {
    const sync = async (_: Note, { apply }: SyncContext<Note>) => {
      await apply(ConfigMap, { data: { keep: 'old', drop: 'old' } });
      await apply(ConfigMap, { metadata: { name: 'extra' }, data: { spare: 'old' } });
    };
    await bed.deploy(notesOperator({ name: 'cache', ...pruning }, { sync, finalize() {} }));
    await bed.after(notes().create('a', { text: 'new' }));
    await bed.after(
      bed.cluster.api.patch(ConfigMap, keyNamed('a'), { type: 'merge', body: { data: { note: 'mine' } } }),
    );
    await bed.deploy(notesOperator({ ...pruning, ...options }, { ...keeping, ...(finalize && { finalize }) }));
  }

  it('one with formerNames takes over its finalizer, fields and children', async () => {
    let finalized = 0;
    await upgradeTo({ name: 'store', formerNames: ['cache'] }, () => void finalized++);
    expect((await notes().get('a'))?.metadata.finalizers).toEqual(['example.org/store']);
    const { data, metadata } = (await child()) as ConfigMap;
    const appliers = metadata.managedFields
      ?.filter(({ operation }) => operation === 'Apply')
      .map(({ manager }) => manager);
    expect([data, appliers, await child('extra')]).toEqual([{ keep: 'new', note: 'mine' }, ['store'], undefined]);
    await bed.after(notes().delete('a'));
    expect([await notes().get('a'), finalized, bed.complaints]).toEqual([undefined, 1, []]);
  });

  it.each([
    ['another name', { name: 'store' }, () => {}],
    ['no finalize', { name: 'cache' }, undefined],
  ])('one with %s logs the finalizer, and its advice frees a deleted object', async (_, options, finalize) => {
    await upgradeTo(options, finalize);
    const advice = expect.stringContaining("formerNames: ['cache']");
    expect(bed.complaints).toMatchObject([
      { message: 'no reconciler handles a finalizer', finalizer: 'example.org/cache', advice },
    ]);
    await bed.after(notes().delete('a'));
    expect(await notes().get('a')).toBeDefined();
    await bed.deploy(
      notesOperator({ ...pruning, ...options, formerNames: ['cache'] }, { ...keeping, ...(finalize && { finalize }) }),
    );
    expect(await notes().get('a')).toBeUndefined();
  });

  it('one without finalize removes the former finalizer at once', async () => {
    await upgradeTo({ name: 'store', formerNames: ['cache'] });
    expect((await notes().get('a'))?.metadata.finalizers).toBeUndefined();
  });
});

it('rejects a former name that another reconciler has', () => {
  const reconcilers = [
    noteReconciler({ name: 'cache' }, keeping),
    noteReconciler({ name: 'store', formerNames: ['cache'] }, keeping),
  ];
  expect(() => defineOperator({ name: 'notes', reconcilers })).toThrow('which the operator still has');
});

it('needs a name with finalize, and says which one keeps existing finalizers', () => {
  const define = (options: ReconcilerOptions<Note>) =>
    notesOperator({ name: undefined, ...options }, { ...keeping, finalize() {} });
  expect(() => define({})).toThrow(/needs a "name".*Add name: 'note'/);
  expect(define({ finalizer: 'example.org/note' }).reconcilers).toHaveLength(1);
  expect(notesOperator({ name: undefined }, keeping).reconcilers).toHaveLength(1);
});

describe('while its cache of children lags', () => {
  const operator = notesOperator(pruning, {
    sync: (note: Note, context: SyncContext<Note>) =>
      note.spec.text === 'none' ? undefined : keeping.sync(note, context),
  });
  const lag = () =>
    bed.cluster.chaos.inject({
      kind: 'stale-cache',
      user: operator.user,
      resource: 'configmaps',
      delay: '20s',
      duration: '1m',
    });
  const mine = { metadata: keyNamed('a'), data: { keep: 'mine' } };
  const patchChild = (body: object) => bed.cluster.api.patch(ConfigMap, keyNamed('a'), { type: 'merge', body });
  async function expectUntouched(): Promise<void> {
    await bed.cluster.time.advance('2m');
    const { data, metadata } = (await child()) ?? {};
    expect([data, metadata?.ownerReferences]).toEqual([mine.data, undefined]);
  }

  it("leaves somebody else's new object alone", async () => {
    await bed.deploy(operator);
    await lag();
    await bed.after(bed.cluster.api.create(ConfigMap, mine));
    await bed.after(notes().create('a', { text: 'one' }));
    expect(String(bed.complaints[0]?.error)).toContain('ConfigMap default/a exists and does not belong to this Note');
    await expectUntouched();
  });

  it.each([
    ['replaced', 'two'],
    ['taken', 'two'],
    ['taken', 'none'],
  ])('leaves a child alone that somebody has %s, when the spec becomes %s', async (how, text) => {
    await bed.deploy(operator);
    await bed.after(notes().create('a', { text: 'one' }));
    await lag();
    if (how === 'taken') await bed.after(patchChild({ metadata: { ownerReferences: null }, data: mine.data }));
    else {
      await bed.after(bed.cluster.api.delete(ConfigMap, keyNamed('a')));
      await bed.after(bed.cluster.api.create(ConfigMap, mine));
    }
    await bed.after(notes().patch('a', { text }));
    await expectUntouched();
  });

  it('applies to its own child at once, although that has changed', async () => {
    await bed.deploy(operator);
    await bed.after(notes().create('a', { text: 'one' }));
    await lag();
    await bed.after(patchChild({ data: { other: 'added' } }));
    await bed.after(notes().patch('a', { text: 'two' }));
    expect((await child())?.data).toEqual({ keep: 'two', other: 'added' });
  });

  it('creates a child with a generated name only once', async () => {
    const sync = async (note: Note, { api, cached }: SyncContext<Note>) => {
      if (cached(ConfigMap).ownedBy(note).length > 0) return undefined;
      const metadata = { namespace: 'default', generateName: 'invoice-', ownerReferences: [controllerReference(note)] };
      await api.create(ConfigMap, { metadata });
      return requeueAfter(1000);
    };
    await bed.deploy(notesOperator({ owns: [ConfigMap] }, { sync }));
    await lag();
    await bed.after(notes().create('a', { text: 'one' }));
    await bed.cluster.time.advance('2m');
    expect((await bed.cluster.api.list(ConfigMap, { namespace: 'default' })).items).toHaveLength(1);
  });
});

describe('an object without a controller', () => {
  async function meet(adopt: ReconcilerOptions<Note>['adopt'], fieldManager: string): Promise<void> {
    const admission = { enable: ['OwnerReferencesPermissionEnforcement'] };
    const cluster = await bed.start({ settings: { apiserver: { admission } } });
    await cluster.api.patch(
      ConfigMap,
      keyNamed('a'),
      { type: 'apply', body: { data: { keep: 'old' } } },
      { fieldManager },
    );
    await bed.deploy(notesOperator({ owns: [ConfigMap], adopt }, keeping));
    await bed.after(notes().create('a', { text: 'new' }));
  }

  it.each([
    ['orphans', 'note', 'new', undefined],
    ['orphans', 'somebody', 'old', /apply another name$/],
    ['any', 'somebody', 'new', undefined],
    [undefined, 'note', 'old', "adopt: 'orphans'"],
  ] as const)('with adopt %s, applied by %s, is %s', async (adopt, manager, keep, advice) => {
    await meet(adopt, manager);
    expect((await child())?.data).toEqual({ keep });
    expect(bed.complaints.map(({ error }) => String(error))).toEqual(advice ? [expect.stringMatching(advice)] : []);
  });

  it('is replaced as soon as it is deleted, whatever the backoff', async () => {
    await meet(undefined, 'somebody');
    await bed.cluster.time.advance('12m');
    await bed.after(bed.cluster.api.delete(ConfigMap, keyNamed('a')));
    expect((await child())?.data).toEqual({ keep: 'new' });
  });
});

it.each([
  [true, undefined],
  ['when-done', { keep: 'one' }],
] as const)('with prune %s, a sync that waits leaves %j', async (prune, data) => {
  const sync = (note: Note, context: SyncContext<Note>) =>
    note.spec.text === 'wait'
      ? requeueAfter(5000)
      : note.spec.text === 'none'
        ? undefined
        : keeping.sync(note, context);
  await bed.deploy(notesOperator({ owns: [ConfigMap], prune }, { sync }));
  await bed.after(notes().create('a', { text: 'one' }));
  await bed.after(notes().patch('a', { text: 'wait' }));
  expect((await child())?.data).toEqual(data);
  await bed.after(notes().patch('a', { text: 'none' }));
  expect(await child()).toBeUndefined();
});

it('neither prunes nor releases after a run that has returned because the operator stops', async () => {
  const untilStop = (_: Note, { signal }: SyncContext<Note>) =>
    new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve()));
  const sync = (note: Note, context: SyncContext<Note>) =>
    note.spec.text === 'slow' ? untilStop(note, context) : keeping.sync(note, context);
  await bed.deploy(notesOperator(pruning, { sync, finalize: untilStop }));
  for (const name of ['a', 'b']) await bed.after(notes().create(name, { text: 'one' }));
  await bed.after(Promise.all([notes().patch('a', { text: 'slow' }), notes().delete('b')]));
  await bed.stop();
  expect([(await child())?.data, (await notes().get('b'))?.metadata.finalizers]).toEqual([
    { keep: 'one' },
    ['example.org/note'],
  ]);
});

describe('a kind', () => {
  const pool = {
    group: 'example.org',
    kind: 'Pool',
    spec: { size: field.integer() },
    status: { size: field.integer(), pods: field.string() },
  };
  const scale = {
    specReplicasPath: '.spec.size',
    statusReplicasPath: '.status.size',
    labelSelectorPath: '.status.pods',
  };

  it('has a scale and categories', async () => {
    const Pool = defineKind({ ...pool, scale, categories: ['all'] });
    await bed.deploy(defineOperator({ name: 'notes', kinds: [Pool] }));
    const { api, raw } = bed.cluster;
    await Pool.client(api).create('a', { size: 1 });
    await api.patch(Pool, keyNamed('a'), { type: 'merge', body: { spec: { replicas: 3 } } }, { subresource: 'scale' });
    expect((await Pool.client(api).get('a'))?.spec.size).toBe(3);
    expect((await raw.get('/apis/example.org/v1')).body.resources[0].categories).toEqual(['all']);
  });

  it.each([
    [{ specReplicasPath: '.spec.sise' }, 'specReplicasPath .spec.sise names no field "sise"'],
    [{ statusReplicasPath: '.status.pods' }, 'a field of type integer'],
    [{ statusReplicasPath: '.spec.size' }, 'begins with ".status."'],
  ])('is rejected with the scale %j', (wrong, message) => {
    expect(() => defineKind({ ...pool, scale: { ...scale, ...wrong } })).toThrow(message);
  });
});
