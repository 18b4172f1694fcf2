import type { Dice } from '../../run/dice.ts';
import type { JsonRecord } from '../../run/json-path.ts';
import { generatedField } from './generated-field.ts';
import { freeObject, integer, keyedBy, listOf, mapOf, objectOf, ruled, text } from './test-crd.ts';

/** What people write in a schema, whether it belongs there or not. */
const keywords: Readonly<Record<string, readonly unknown[]>> = {
  type: [undefined, undefined, 'int', 'null', 'object', 'array', 'string', ['string', 'null']],
  format: ['int32', 'url', 'date-time', 'k8s-short-name'],
  default: [null, '', 0, {}, [], { unknown: 1 }],
  enum: [[], ['a', 'a'], [null], 'a'],
  pattern: ['(', '^(?!kube)', '(?<=a)b', '[z-a]', '(a)\\1', '*.yaml', 'a{1001}', '\\u00e9', '[a'],
  required: [true, ['absent'], []],
  minimum: ['1', 0.5],
  exclusiveMinimum: [0, true],
  maxLength: [-1, 0, 1.5],
  maxItems: [undefined, -1],
  multipleOf: [0, -2],
  uniqueItems: [true, false],
  nullable: [true, false],
  description: ['text', 1],
  title: ['text'],
  example: [{ a: 1 }],
  externalDocs: [{ url: 'a' }],
  items: [undefined, {}, [text], [], text, 'string'],
  properties: [
    {},
    { a: {} },
    { a: null },
    { a: 'string' },
    { kind: integer },
    { metadata: objectOf({ labels: mapOf(text) }) },
    { metadata: objectOf({ name: { ...text, default: 'a/b' } }) },
    { metadata: { type: 'object', description: 'text' } },
  ],
  additionalProperties: [true, false, {}, text, 'string'],
  $ref: ['#/definitions/a'],
  $schema: ['draft-07'],
  id: ['a'],
  definitions: [{ a: text }],
  patternProperties: [{ '^a': text }],
  dependencies: [{ a: ['b'] }],
  additionalItems: [false],
  const: ['a'],
  readOnly: [true],
  'x-kubernetes-patch-strategy': ['merge'],
  anyOf: [[integer, text], [text, integer], [], [{ properties: { absent: { minimum: 1 } } }]],
  oneOf: [
    [text, listOf(text)],
    [{ description: 'a', default: false }],
    [{ additionalProperties: false }],
    [{ items: { minimum: 1 } }],
  ],
  allOf: [[{ anyOf: [integer, text] }], [ruled('true')], [{ nullable: true }], [{ properties: { metadata: {} } }]],
  not: [{}, freeObject],
  'x-kubernetes-preserve-unknown-fields': [true, false, 'true'],
  'x-kubernetes-embedded-resource': [true],
  'x-kubernetes-int-or-string': [true],
  'x-kubernetes-list-type': ['set', 'map', 'atomic', 'Map'],
  'x-kubernetes-list-map-keys': [['name'], []],
  'x-kubernetes-map-type': ['atomic', 'merge'],
};
const keywordChanges = Object.entries(keywords).flatMap(([name, values]) => values.map((value) => ({ [name]: value })));

const expressions = [
  '',
  'true',
  'self',
  'self > 0',
  'self = 1',
  "self != ''",
  'self == oldSelf',
  'self != null',
  'self.absent == 1',
  'has(self)',
  'size(self) > 0',
  'len(self) > 0',
  'spec.size > 0',
  'true &&\ntrue',
  'self.all(a, a == a)',
  "self.matches('(')",
  "self in ['a', 1]",
  'oldSelf.hasValue()',
  'true and false',
];
const ruleOptions: readonly JsonRecord[] = [
  { message: ' ' },
  { message: 'a\nb' },
  { messageExpression: 'self' },
  { messageExpression: 'is wrong' },
  { messageExpression: ' ' },
  { messageExpression: "'got ' + string(self)" },
  { messageExpression: "'%d'.format([self])" },
  { messageExpression: "'%s %s'.format([1])" },
  { reason: 'Invalid' },
  { reason: '' },
  { fieldPath: 'a' },
  { fieldPath: '.a' },
  { fieldPath: '[0]' },
  { optionalOldSelf: true },
  { optionalOldSelf: false },
];
const costlyRules = [
  "self.all(a, a.matches('^[a-z]+$'))",
  'self.all(a, self.exists_one(b, a == b))',
  "self.exists(a, a.contains('b'))",
  'self == oldSelf',
  'oldSelf.all(a, a in self)',
  'self.map(a, a.lowerAscii()).size() > 0',
  "self.all(a, a.split('/').size() < 3)",
  'self.all(a, isURL(a))',
  "self.filter(a, a.startsWith('x')).size() < 2",
];

/** A root schema that is probably wrong in one place. */
export function mistakenSchema(dice: Dice): JsonRecord {
  if (dice.chance(0.1)) return { ...objectOf({ spec: freeObject }), ...dice.pick(keywordChanges) };
  const node = dice.pick([withKeyword, withKeyword, withKeyword, withDefault, withRule, withRule, withCost, withKeys])(
    dice,
  );
  return objectOf({
    spec: dice.pick([
      node,
      node,
      objectOf({ a: node }),
      listOf(node, { maxItems: dice.pick([undefined, 10]) }),
      mapOf(node),
    ]),
  });
}

function withKeyword(dice: Dice): JsonRecord {
  return { ...generatedField(dice, 1).schema, ...dice.pick(keywordChanges) };
}

function withDefault(dice: Dice): JsonRecord {
  const { schema, varied } = generatedField(dice, 1);
  return { ...schema, default: varied() };
}

function withRule(dice: Dice): JsonRecord {
  const rule = dice.chance(0.5)
    ? dice.pick(expressions)
    : { rule: dice.pick(['true', 'true', 'self == oldSelf', 'self > 0']), ...dice.pick(ruleOptions) };
  return { ...generatedField(dice, 1).schema, ...ruled(rule) };
}

function withCost(dice: Dice): JsonRecord {
  const bound = () => dice.pick([undefined, 16, 253, 1024, 10_000]);
  const item = { ...text, maxLength: bound() };
  return {
    ...dice.pick([listOf(item, { maxItems: bound() }), mapOf(item, { maxProperties: bound() })]),
    ...ruled(dice.pick(costlyRules)),
  };
}

function withKeys(dice: Dice): JsonRecord {
  const name = dice.pick([text, { ...text, default: 'a' }, { ...text, nullable: true }, freeObject, listOf(text)]);
  const items = objectOf({ name }, dice.pick([{}, { required: ['name'] }, { nullable: true }]));
  return listOf(
    items,
    dice.pick([
      keyedBy('name'),
      keyedBy('name'),
      keyedBy('name', 'name'),
      keyedBy('id'),
      { 'x-kubernetes-list-type': 'set' },
    ]),
  );
}
