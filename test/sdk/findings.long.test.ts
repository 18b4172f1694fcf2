import { expect, it } from '@jest/globals';
import { ConfigMap } from '@orrery/api';
import { type Step, testReconciler } from '@orrery/testing';
import { Shop, shopOperator } from './shop.fixture.ts';

it('passes an operator with webhooks, pruning and a finalizer in a whole cluster', async () => {
  const has =
    (...names: string[]): Step['check'] =>
    async (api) => {
      const { items } = await api.list(ConfigMap, { namespace: 'default' });
      expect(items.flatMap(({ data }) => data?.shelf ?? [])).toEqual(names);
    };
  const { faults } = await testReconciler(shopOperator, {
    cluster: { nodes: 0 },
    mixes: 20,
    steps: [
      { name: 'create', act: (api) => Shop.client(api).create('s', { shelves: ['a', 'b'] }), check: has('a', 'b') },
      { name: 'change', act: (api) => Shop.client(api).patch('s', { shelves: ['b', 'c'] }), check: has('b', 'c') },
      { name: 'delete', act: (api) => Shop.client(api).delete('s'), check: has() },
      { name: 'create again', act: (api) => Shop.client(api).create('s', { shelves: ['c'] }), check: has('c') },
    ],
  });
  expect(Object.keys(faults)).toHaveLength(15);
}, 300_000);
