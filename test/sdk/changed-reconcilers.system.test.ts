import { describe, expect, it } from '@jest/globals';
import { ConfigMap } from '@orrery/api';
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
