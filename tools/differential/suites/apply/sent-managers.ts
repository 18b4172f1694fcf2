import type { Stage } from './stage.ts';

const ownerOf = (fields: unknown) => ({ fieldsV1: { 'f:metadata': fields } });
const entryChanges = [
  {},
  { operation: 'Apply' },
  { operation: 'Apply', manager: 'helm' },
  { operation: 'Patch' },
  { manager: undefined },
  { manager: 'm'.repeat(129) },
  { manager: 'line\nbreak' },
  { apiVersion: undefined },
  { apiVersion: 'example.com/v9' },
  { fieldsType: undefined },
  { fieldsType: 'FieldsV2' },
  { time: undefined },
  { subresource: 'status' },
  { fieldsV1: undefined },
  { fieldsV1: { metadata: {} } },
  ownerOf({ 'f:unknown': {}, 'f:name': {} }),
  ownerOf({ 'x:labels': {} }),
  ownerOf({ 'f:labels': { '.': {} } }),
  ownerOf({ 'f:finalizers': { 'v:"example.com/a"': {} } }),
  ownerOf({ 'f:ownerReferences': { 'k:{"uid": "u1"}': { 'f:name': {} } } }),
  ownerOf({ 'f:ownerReferences': { 'k:uid': {} } }),
];

/** A client sets or clears `managedFields`, as backup and migration tools do. */
export async function sendManagers(stage: Stage): Promise<void> {
  const { dice, apiVersion } = stage;
  const entry = (index: number) => ({
    manager: `tool-${index}`,
    operation: 'Update',
    apiVersion,
    time: `2020-01-${10 + dice.integer(9)}T00:00:00Z`,
    fieldsType: 'FieldsV1',
    ...ownerOf({ 'f:labels': { [index === 0 ? 'f:tier' : `f:l${index}`]: {} } }),
  });
  const managedFields = dice.chance(0.6)
    ? dice.sample(entryChanges, 1 + dice.integer(2)).map((change) => ({ ...entry(dice.integer(2)), ...change }))
    : dice.pick([[], [{}], [{}, {}], null, Array.from({ length: 12 }, (_, index) => entry(index))]);
  const metadata = { managedFields, labels: dice.pick([undefined, { tier: 'cache' }]) };
  if (dice.chance(0.3)) await stage.create({ ...stage.variant(), metadata });
  else {
    await stage.create(stage.variant());
    const form = dice.pick(['merge', 'merge', 'merge', 'strategic', 'apply'] as const);
    const subresource = stage.subject.status && dice.chance(0.2) ? '/status' : '';
    await stage.patch(form, `${subresource}?fieldManager=restore`, stage.manifest({ metadata }));
  }
  await stage.patch('apply', `?fieldManager=helm&force=${dice.chance(0.5)}`, stage.manifest());
}
