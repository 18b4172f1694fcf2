import { expect, it } from '@jest/globals';
import { ConfigMap } from '@orrery/api';
import { type AdmissionRequest, Conversion, defineOperator, type ObjectOf, Webhook } from '@orrery/operator';
import { type ReconcilerTest, testReconciler } from '@orrery/testing';
import { OldShop, Shop, ShopReconciler, shopOperator } from './shop.fixture.ts';

const test: ReconcilerTest = {
  cluster: { services: ['storage', 'apiserver'] },
  steps: [
    {
      name: 'create',
      act: (api) => Shop.client(api).create('books', { shelves: ['a'], size: 5, sign: 'on' }),
      check: async (api) => expect((await Shop.client(api).get('books'))?.status?.filled).toBe(1),
    },
  ],
  replay: 'round-trip',
};

@Conversion(OldShop, Shop)
class LossyConversion {
  toStored({ spec }: ObjectOf<typeof OldShop>) {
    return { spec: { shelves: spec.shelves.split(','), size: 3 } };
  }

  fromStored({ spec }: Shop) {
    return { spec: { shelves: spec.shelves.join(',') } };
  }
}
const lossy = defineOperator({ name: 'shops', reconcilers: [ShopReconciler], webhooks: [LossyConversion] });

it("passes the manual's conversion", async () => {
  expect((await testReconciler(shopOperator, test)).faults).toEqual({ 'round-trip': 1 });
});

it('finds a conversion that loses fields', async () => {
  await expect(testReconciler(lossy, test)).rejects.toThrow(
    /an update through v1alpha1 loses data, after round-trip[\s\S]*Shop default\/books now has spec.size = 3, spec.sign removed/,
  );
});

it('passes an operator whose webhook denies a drift', async () => {
  @Webhook({ for: ConfigMap })
  class ShelfWebhook {
    validate({ data }: ConfigMap, { old }: AdmissionRequest<ConfigMap>) {
      if (old && old.data?.shelf !== data?.shelf) throw new Error('a shelf keeps its name');
    }
  }
  const guarded = defineOperator({
    name: 'shops',
    reconcilers: [ShopReconciler],
    webhooks: [LossyConversion, ShelfWebhook],
  });
  const { faults } = await testReconciler(guarded, { ...test, replay: 'drift' });
  expect(faults.drift).toBeGreaterThan(0);
});

it('accepts that loss where the test leaves round trips out', async () => {
  expect((await testReconciler(lossy, { ...test, without: ['round-trip'] })).faults).toEqual({});
});
