import { describe, expect, it } from '@jest/globals';
import type { ApiObject } from '@orrery/api/objects';
import * as fc from 'fast-check';
import { ownerTree } from '../owners/owner-tree.ts';
import type { Kind, ListQuery } from '../protocol.ts';
import { printerOf, storedKinds } from '../sources/kinds.ts';
import { RowStore } from './row-store.ts';

const startMs = Date.parse('2026-01-01T00:00:00Z');
const all: ListQuery = { kind: 'pods', namespace: '', search: '', sort: '', offset: 0, count: 100 };

async function storeOf(id: string, objects: readonly object[]): Promise<RowStore> {
  const store = new RowStore(await printerOf(storedKinds([]).find((kind) => kind.id === id) as Kind));
  store.replace(objects.map((object) => store.printer.row(object as ApiObject, startMs)));
  return store;
}

function object(name: string, owner?: string, status: object = { phase: 'Pending' }) {
  const ownerReferences = owner === undefined ? [] : [{ uid: owner }];
  const metadata = {
    namespace: 'default',
    name,
    uid: name,
    creationTimestamp: '2026-01-01T00:00:00Z',
    ownerReferences,
  };
  return { metadata: { ...metadata, labels: { app: name[0] } }, spec: { containers: [{ name: 'web' }] }, status };
}

function restarted(name: string, restartCount: number) {
  const lastState = { terminated: { finishedAt: '2025-12-31T23:59:50Z' } };
  return object(name, undefined, {
    phase: restartCount % 2 ? 'Running' : 'Failed',
    containerStatuses: [{ restartCount, lastState }],
  });
}

describe('a list', () => {
  it('counts every age to the time at which it is shown', async () => {
    const store = await storeOf('pods', [object('a'), restarted('b', 1)]);
    expect(store.window(all, startMs + 60_000).rows.map(({ cells }) => cells.slice(0, 5))).toEqual([
      ['a', '0/1', 'Pending', '0', '60s'],
      ['b', '0/1', 'Running', '1 (70s ago)', '60s'],
    ]);
  });

  it('sorts numbers by value, and searches words and labels', async () => {
    const store = await storeOf('pods', [restarted('a1', 10), restarted('a2', 9), restarted('b1', 100)]);
    const names = (query: Partial<ListQuery>) =>
      store.window({ ...all, ...query }, startMs).rows.map(({ name }) => name);
    expect(names({ sort: '-Restarts' })).toEqual(['b1', 'a1', 'a2']);
    expect(names({ search: 'app=a FAILED' })).toEqual(['a1']);
    expect(() => names({ search: 'a=b=c' })).toThrow('Invalid label selector');
  });

  it('is the same after any changes as one that is sorted anew', async () => {
    const { printer } = await storeOf('pods', []);
    const changes = fc.array(fc.tuple(fc.constantFrom('a1', 'a2', 'a3', 'b1'), fc.option(fc.nat(11))));
    const queries = fc.record({
      sort: fc.constantFrom('', 'Restarts', '-Status', '-Age'),
      search: fc.constantFrom('', 'app=a', 'running'),
      tone: fc.constantFrom(undefined, 'bad' as const),
    });
    const property = fc.property(changes, queries, (steps, query) => {
      const [changing, fresh] = [new RowStore(printer), new RowStore(printer)];
      changing.window({ ...all, ...query }, startMs);
      for (const [name, count] of steps)
        changing.set(
          `default ${name}`,
          count === null ? undefined : printer.row(restarted(name, count) as never, startMs),
        );
      fresh.replace([...changing.all()]);
      expect(changing.window({ ...all, ...query }, startMs)).toEqual(fresh.window({ ...all, ...query }, startMs));
    });
    await fc.assert(property, { seed: 31 });
  });
});

describe('an owner tree', () => {
  const treeOf = (store: RowStore, names: string[]) =>
    ownerTree(
      names.map((name) => ({ kind: store.printer.kind, row: store.get(`default ${name}`) as never })),
      [store],
    );

  it('folds 10,000 equal pods, but not the one that is open or the one that differs', async () => {
    const pods = Array.from({ length: 10_000 }, (_, index) => object(`p${index}`, 'root'));
    const store = await storeOf('pods', [object('root'), object('failed', 'root', { phase: 'Failed' }), ...pods]);
    const tree = treeOf(store, ['p77', 'root']);
    expect(tree?.children.map(({ name }) => name)).toEqual(['failed', 'p77']);
    expect(tree?.folds.map(({ count, members }) => [count, members.length])).toEqual([[9999, 50]]);
  });

  it('stays small for long chains and cycles of owners', async () => {
    const ring = Array.from({ length: 2000 }, (_, index) => object(`p${index}`, `p${(index + 1) % 2000}`));
    expect(JSON.stringify(treeOf(await storeOf('pods', ring), ['p0'])).length).toBeLessThan(50_000);
  });
});
