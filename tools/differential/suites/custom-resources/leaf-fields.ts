import { rawJson } from '../../run/api-connection.ts';
import type { Dice } from '../../run/dice.ts';
import type { JsonRecord } from '../../run/json-path.ts';
import { formatSamples } from './formats.ts';
import { freeObject, integer, listOf, mapOf, objectOf, ruled, text } from './test-crd.ts';

/** A schema, a valid value, and values that may or may not be valid. */
type Leaf = readonly [schema: JsonRecord, valid: unknown, ...others: unknown[]];

const intOrString = { 'x-kubernetes-int-or-string': true };
const shortText = { ...text, maxLength: 40 };
const asSet = { 'x-kubernetes-list-type': 'set' };
const configMap = { apiVersion: 'v1', kind: 'ConfigMap' };

export const metadataSamples: readonly unknown[] = [
  { labels: { app: 'web' } },
  { labels: { app: 1 } },
  { labels: { app: null } },
  { labels: { 'a b': 'c' } },
  { labels: ['a'] },
  { labels: {} },
  { labels: null },
  { annotations: { a: true } },
  { annotations: { 'a/b/c': '' } },
  { lables: { a: 'b' } },
  { name: 'My_Name' },
  { name: 'a/b' },
  { name: 7 },
  { namespace: 'Other' },
  { creationTimestamp: null },
  { creationTimestamp: 'today' },
  { finalizers: ['cleanup'] },
  { finalizers: ['cleanup.example.org'] },
  { finalizers: ['a b'] },
  { finalizers: 'a' },
  { ownerReferences: [{ kind: 'Pod', name: 'a', uid: '1' }] },
  { generation: -1 },
  { generateName: 'A%' },
  null,
  'name',
  [],
];

export function leafOf(dice: Dice): Leaf {
  return dice.pick(
    dice.pick([textLeaves, numberLeaves, compoundLeaves, compoundLeaves, ruledLeaves, ruledLeaves])(dice),
  );
}

function textLeaves(dice: Dice): Leaf[] {
  const n = 1 + dice.integer(6);
  const [format, [valid, ...others]] = dice.pick(Object.entries(formatSamples));
  const formatted: Leaf = [{ ...text, format }, valid, ...others];
  return [
    formatted,
    formatted,
    formatted,
    [
      { ...text, minLength: n, maxLength: n + dice.integer(2) },
      'a'.repeat(n),
      '😀'.repeat(n),
      'é'.repeat(n + 2),
      'a'.repeat(n - 1),
    ],
    [
      {
        ...text,
        maxLength: 8,
        pattern: dice.pick(['^[a-z]+$', '[a-z]', '^\\w{2,4}$', '(?i)^WEB$', '^\\pL+\\z', '^[[:alpha:]]*$']),
      },
      'web',
      'Web',
      'web\n',
      'größe',
      '<a&b>',
      'far too long',
      '\t\u00a0',
    ],
    [
      { ...text, enum: ['Always', ...dice.sample(['Never', '', 'true', '1', 'A', null], 2)] },
      'Always',
      'always',
      'Never',
      '',
      true,
      1,
      65,
      null,
    ],
    [{ ...text, not: { enum: ['default'] } }, 'web', 'default'],
    [
      { ...text, [dice.pick(['anyOf', 'oneOf'])]: [{ format: 'ipv4' }, { format: 'ipv6' }] },
      '10.0.0.1',
      '::1',
      'web',
      '::ffff:1.2.3.4',
    ],
    [{ ...text, allOf: [{ minLength: 2 }, { pattern: '^a' }] }, 'ab', 'a', 'b', 'bb'],
    [{ type: 'boolean', ...dice.pick([{}, { enum: [true] }]) }, true, false, 'true', 'yes', 0],
  ];
}

function numberLeaves(dice: Dice): Leaf[] {
  const n = dice.pick([0, 1, -5, 100, 65_535, 1_000_000, 2 ** 31]);
  const exclusive = { exclusiveMinimum: dice.chance(0.3), exclusiveMaximum: dice.chance(0.3) };
  const near = [n - 1, n, n + 0.25, n + 0.5, n + 10, n + 10.5, n + 11, String(n)];
  const large = [
    2 ** 31,
    rawJson('9223372036854775807'),
    rawJson('9223372036854775808'),
    1e30,
    rawJson('2.0'),
    rawJson('1e3'),
    1e-7,
  ];
  return [
    [{ ...integer, minimum: n, maximum: n + 10, ...exclusive }, n + 5, ...near],
    [{ type: 'number', minimum: n + dice.pick([0, 0.5]), maximum: n + 10.5, ...exclusive }, n + 5, ...near],
    [{ ...integer, format: dice.pick(['int32', 'int64', 'uint8']), minimum: 0 }, 3, -1, ...large],
    [{ type: 'number', format: dice.pick(['float', 'double']) }, 0.5, 1e40, '0.5', ...large],
    [{ ...integer, multipleOf: dice.pick([2, 5, 10]) }, 10, 0, 4, -15, 7, 2.5],
    [{ type: 'number', multipleOf: dice.pick([0.1, 0.01, 0.5, 2.5]) }, 2.5, 0.3, 0.07, 19.99, 5, 4, -7.5, 1.005],
    [{ type: dice.pick(['integer', 'number']), enum: [1, 3, 5] }, 3, 2, '3', 3.5, rawJson('3.0')],
    [
      { ...intOrString, ...dice.pick([{}, { anyOf: [integer, text] }]), pattern: '^\\d+(%|Mi)?$', minimum: 0 },
      '50%',
      5,
      -1,
      '1 Mi',
      0.5,
      ...large,
    ],
  ];
}

function compoundLeaves(dice: Dice): Leaf[] {
  const choices = dice.pick([
    [{ required: ['git'] }, { required: ['size'] }],
    [
      { properties: { git: { minLength: 2 } }, required: ['git'] },
      { properties: { size: { minimum: 1 } }, required: ['size'] },
    ],
    [
      { not: { anyOf: [{ required: ['git'] }, { required: ['size'] }] } },
      { required: ['git'] },
      { required: ['size'] },
    ],
  ]);
  const embedded: Leaf = [
    {
      ...dice.pick([
        freeObject,
        objectOf({ data: mapOf(text) }),
        objectOf({ kind: text, metadata: { type: 'object' } }),
      ]),
      'x-kubernetes-embedded-resource': true,
    },
    configMap,
    ...[
      { kind: undefined },
      { kind: '' },
      { kind: 'config map' },
      { kind: 1 },
      { kind: null },
      { apiVersion: 'a/b/c' },
      { data: { a: 1 } },
      ...dice.sample(metadataSamples, 10).map((metadata) => ({ metadata })),
    ].map((change) => ({ ...configMap, ...change })),
  ];
  return [
    embedded,
    embedded,
    [
      objectOf({ git: text, size: integer }, { [dice.pick(['oneOf', 'anyOf'])]: choices }),
      { git: 'ab' },
      {},
      { git: 'a' },
      { size: 0 },
      { git: 'ab', size: 1 },
      { git: null, size: 1 },
    ],
    [
      dice.pick([freeObject, { 'x-kubernetes-preserve-unknown-fields': true }]),
      { a: { b: 1 } },
      { a: null },
      { a: [{ b: null }] },
      { '': 1 },
    ],
    [
      { ...freeObject, properties: { known: objectOf({ a: text }) } },
      { other: 1 },
      { known: { b: 1 } },
      { known: null, other: null },
      { known: 1 },
    ],
    [dice.pick([{ type: 'object' }, mapOf(true), mapOf(false)]), {}, { a: 1 }, { a: { b: 1 } }, { a: null }],
    [listOf(text, asSet), ['a', 'b'], ['b', 'a'], ['a', 'a'], ['a', null], ['a', 1], 'a,b'],
    [
      listOf(objectOf({ a: integer }, { 'x-kubernetes-map-type': 'atomic' }), asSet),
      [{ a: 1 }],
      [{ a: 1 }, { a: 1 }],
      [{ a: 1 }, { a: 2 }],
      [{}, { b: 1 }],
    ],
    [listOf(integer, { enum: [[1, 2], []] }), [1, 2], [2, 1], []],
    [
      objectOf({ metadata: { type: 'object' } }),
      { metadata: {} },
      { metadata: { labels: { a: 'b' } } },
      { metadata: { creationTimestamp: null } },
    ],
  ];
}

function ruledLeaves(dice: Dice): Leaf[] {
  const n = 2 + dice.integer(8);
  const rule = (rules: string[], extras: JsonRecord[] = []) =>
    ruled(
      ...dice.sample(rules, 1 + dice.integer(2)).map((expression) => ({
        rule: expression,
        ...dice.pick([
          {},
          { message: ' not allowed – see the manual ' },
          { messageExpression: dice.pick(["'computed'", "' '", "'a\\nb'"]) },
        ]),
        ...dice.pick([{}, ...extras]),
        reason: dice.pick([
          undefined,
          undefined,
          undefined,
          'FieldValueForbidden',
          'FieldValueRequired',
          'FieldValueDuplicate',
        ]),
      })),
    );
  return [
    [
      {
        ...integer,
        ...rule(
          [`self <= ${n}`, 'self % 2 == 0', '10 / self > 1', 'self * self > 0'],
          [{ messageExpression: "'got %d'.format([self])" }],
        ),
      },
      2,
      0,
      n,
      n + 1,
      -3,
      2 ** 40,
    ],
    [{ type: 'number', ...rule([`self < ${n}.0`, 'self > 0', 'int(self) != 3']) }, 1.5, 3, n, -0.5, 1e30],
    [
      {
        ...shortText,
        ...rule(
          [
            "self.startsWith('a')",
            `size(self) <= ${n + 1}`,
            "self.split('/')[1] != ''",
            "self.matches('^[a-z/]+$')",
            'self.lowerAscii() == self',
          ],
          [{ messageExpression: "'got ' + self" }],
        ),
      },
      'a/b',
      'a',
      'B/',
      'ä/ö',
      'a/long/long/path',
    ],
    [
      { ...shortText, ...rule(['isQuantity(self)', "quantity(self).isLessThan(quantity('1Gi'))", 'int(self) > 0']) },
      '5',
      '2Gi',
      '5 MB',
      '100m',
      '-1',
    ],
    [
      { ...shortText, ...rule(['isIP(self)', 'ip(self).family() == 4', "cidr('10.0.0.0/8').containsIP(self)"]) },
      '10.0.0.1',
      '::1',
      '11.0.0.1',
      'web',
    ],
    [
      {
        ...shortText,
        ...dice.pick([
          { format: 'duration', ...rule(["self >= duration('1m')"]) },
          rule(["duration(self) >= duration('1m')"]),
        ]),
      },
      '1h',
      '5s',
      '1d',
      '5 minutes',
      'PT5S',
      'soon',
    ],
    [
      {
        ...text,
        format: 'date-time',
        ...rule(['self.getFullYear() == 2020', "self > timestamp('2020-01-01T00:00:00Z')"]),
      },
      '2020-05-01T10:00:00Z',
      '2019-05-01T10:00:00.5Z',
      '2020-01-01T01:00:00+02:00',
      '2020-05-01',
    ],
    [{ ...intOrString, ...rule([`self < ${n}`, "type(self) == int || self == '100%'"]) }, 1, 20, '100%', '5%'],
    [
      objectOf(
        { min: integer, 'max-size': integer },
        rule(
          ['self.min <= self.max__dash__size', 'has(self.min)', 'self.?min.orValue(0) > 0'],
          [
            { fieldPath: '.min' },
            { fieldPath: "['max-size']" },
            { messageExpression: "'min is %d'.format([self.min])" },
          ],
        ),
      ),
      { min: 1, 'max-size': 2 },
      { min: 3, 'max-size': 2 },
      { min: 0 },
      { min: null },
    ],
    [
      listOf(integer, {
        maxItems: 5,
        ...rule([
          'self.isSorted()',
          'self[0] == 1',
          'self.all(a, self.exists_one(b, a == b))',
          'self.min() > 0',
          `self.sum() < ${n + 2}`,
        ]),
      }),
      [1, 2],
      [2, 1],
      [],
      [1, 1],
      [0, 20],
    ],
    [
      mapOf(shortText, {
        maxProperties: 5,
        ...rule(
          ["'app' in self", "self.app != ''", "self.all(k, v, v != '')"],
          [{ fieldPath: '.app' }, { fieldPath: "['a.b/c']" }],
        ),
      }),
      { app: 'a' },
      { app: '' },
      { b: '' },
      { app: 'a', b: 'c' },
    ],
  ];
}
