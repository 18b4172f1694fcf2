import { ConfigMap } from '@orrery/api';
import { may, Reconciler, requeueAfter, type SyncContext, TerminalError } from '@orrery/controller';
import {
  type AdmissionRequest,
  Conversion,
  defineKind,
  defineOperator,
  field,
  type ObjectOf,
  Webhook,
} from '@orrery/operator';

export const Shop = defineKind({
  group: 'example.org',
  kind: 'Shop',
  spec: {
    shelves: field.array(field.string(), { maxItems: 10 }),
    size: field.integer({ minimum: 1 }).default(3),
    sign: field.enum(['on', 'off']).rule('self == oldSelf', 'the sign stays').optional(),
  },
  rules: { 'size(self.shelves) <= self.size': 'too many shelves' },
  status: { filled: field.integer() },
  columns: { Size: '.spec.size' },
  versions: { v1alpha1: { spec: { shelves: field.string() }, deprecated: 'take v1' } },
});
export type Shop = ObjectOf<typeof Shop>;
export const OldShop = Shop.versions.v1alpha1;

/** A ConfigMap for each shelf. A shop with a label `customers` does not close. */
@Reconciler({ name: 'shop', for: Shop, owns: [ConfigMap], prune: true })
export class ShopReconciler {
  async sync({ metadata, spec }: Shop, { apply, setStatus, setCondition, event }: SyncContext<Shop>) {
    const isEmpty = spec.shelves.length === 0;
    setCondition('Open', !isEmpty, 'Counted');
    if (isEmpty) throw new TerminalError('a shop needs a shelf');
    for (const shelf of spec.shelves)
      await apply(ConfigMap, { metadata: { name: `${metadata.name}-${shelf}` }, data: { shelf } });
    setStatus({ filled: spec.shelves.length });
    event('Normal', 'Filled', 'the shelves are filled');
  }

  finalize({ metadata }: Shop) {
    return metadata.labels?.customers ? requeueAfter(1000) : undefined;
  }
}

@Webhook({ for: Shop, rights: [may('get', ConfigMap)] })
export class ShopWebhook {
  mutate(shop: Shop, { operation, user }: AdmissionRequest<Shop>) {
    if (operation === 'CREATE')
      shop.metadata.annotations = { ...shop.metadata.annotations, 'example.org/founder': user.username };
  }

  async validate(shop: Shop, { api, old, warn }: AdmissionRequest<Shop>) {
    if (old && shop.spec.size < old.spec.size) warn('the shop shrinks');
    if (await api.get(ConfigMap, { namespace: 'default', name: `ban-${shop.metadata.name}` }))
      throw new Error('this name is banned');
  }
}

/** What v1alpha1 has no field for travels in this annotation. Otherwise each update through v1alpha1 would reset it. */
const newerFields = 'example.org/v1-fields';

@Conversion(OldShop, Shop)
export class ShopConversion {
  toStored({ metadata, spec }: ObjectOf<typeof OldShop>) {
    const { [newerFields]: newer = '{}', ...annotations } = metadata.annotations ?? {};
    const shelves = spec.shelves.split(',').filter(Boolean);
    return { metadata: { annotations }, spec: { size: 3, ...JSON.parse(newer), shelves } };
  }

  fromStored({ metadata, spec: { shelves, ...newer } }: Shop) {
    const annotations = { ...metadata.annotations, [newerFields]: JSON.stringify(newer) };
    return { metadata: { annotations }, spec: { shelves: shelves.join(',') } };
  }
}

/** Uses all that the SDK has. */
export const shopOperator = defineOperator({
  name: 'shops',
  reconcilers: [ShopReconciler],
  webhooks: [ShopWebhook, ShopConversion],
});

export const keyNamed = (name: string) => ({ namespace: 'default', name });
