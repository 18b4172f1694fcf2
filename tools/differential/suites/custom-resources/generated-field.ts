import type { Dice } from '../../run/dice.ts';
import type { JsonRecord } from '../../run/json-path.ts';
import { leafOf } from './leaf-fields.ts';
import { keyedBy, listOf, mapOf, objectOf, ruled, text } from './test-crd.ts';

export interface GeneratedField {
  readonly schema: JsonRecord;
  readonly valid: unknown;
  /** The valid value with one change, which is often a mistake. */
  varied(): unknown;
}

const names = [
  'size',
  'mode',
  'image',
  'extraArgs',
  'tls',
  'max-age',
  'app.kind',
  'namespace',
  'type',
  'items',
  'labels',
  'limit',
  'source',
  'constructor',
];
const strangers = [null, null, null, '', 'text', 0, 7, 1.5, true, [], ['a'], {}, { a: 'b' }];

/** `hasOld`: values here can be matched with those before an update, as transition rules need. */
export function generatedObject(
  dice: Dice,
  width: number,
  depth: number,
  hasOld = true,
): GeneratedField & { valid: JsonRecord } {
  const fields = dice.sample(names, width).map((name) => ({ name, ...generatedField(dice, depth, hasOld) }));
  const present = fields.filter(() => dice.chance(0.6));
  const valid = Object.fromEntries(present.map((field) => [field.name, field.valid]));
  const required = present.filter(() => dice.chance(0.3)).map(({ name }) => name);
  return {
    schema: objectOf(Object.fromEntries(fields.map(({ name, schema }) => [name, schema])), { required }),
    valid,
    varied() {
      const field = dice.pick(fields);
      if (dice.chance(0.05)) return { ...valid, [field.name.toUpperCase()]: field.valid };
      return { ...valid, [field.name]: dice.chance(0.06) ? undefined : field.varied() };
    },
  };
}

export function generatedField(dice: Dice, depth: number, hasOld = true): GeneratedField {
  const { schema, valid, varied } =
    depth > 0 && dice.chance(0.4)
      ? dice.pick([nested, list, keyedList, map])(dice, depth - 1, hasOld)
      : leaf(dice, hasOld);
  return {
    schema: { ...schema, ...(dice.chance(0.15) && { nullable: true }), ...(dice.chance(0.2) && { default: valid }) },
    valid,
    varied: () => (dice.chance(0.22) ? dice.pick(strangers) : varied()),
  };
}

function leaf(dice: Dice, hasOld: boolean): GeneratedField {
  const [schema, valid, ...others] = leafOf(dice);
  const transition = dice.pick([
    { rule: 'self == oldSelf', message: 'is immutable' },
    { rule: '!oldSelf.hasValue() || self == oldSelf.value()', optionalOldSelf: true },
  ]);
  const isCheap = typeof valid === 'number' || schema.maxLength !== undefined;
  return {
    schema: { ...(hasOld && isCheap && dice.chance(0.25) && ruled(transition)), ...schema },
    valid,
    varied: () => dice.pick(others.length > 0 ? others : strangers),
  };
}

function nested(dice: Dice, depth: number, hasOld: boolean): GeneratedField {
  const inner = generatedObject(dice, 3, depth, hasOld);
  return {
    ...inner,
    schema: {
      ...inner.schema,
      ...dice.pick([{}, {}, { 'x-kubernetes-map-type': 'atomic' }, { 'x-kubernetes-preserve-unknown-fields': true }]),
    },
  };
}

function list(dice: Dice, depth: number): GeneratedField {
  const { schema, valid, varied } = generatedField(dice, depth, false);
  return {
    schema: listOf(schema, { minItems: dice.integer(2), maxItems: 2 }),
    valid: [valid],
    varied: () => dice.pick([[varied()], [varied()], [valid, varied()], [varied(), valid], [], [valid, valid, valid]]),
  };
}

function keyedList(dice: Dice, depth: number, hasOld: boolean): GeneratedField {
  const { schema, valid, varied } = generatedField(dice, depth, hasOld);
  const items = objectOf({ name: text, protocol: { ...text, default: 'TCP' }, value: schema }, { required: ['name'] });
  const [a, b] = [
    { name: 'a', protocol: 'TCP', value: valid },
    { name: 'b', protocol: 'UDP' },
  ];
  return {
    schema: listOf(items, { maxItems: 3, ...dice.pick([keyedBy('name'), keyedBy('name', 'protocol')]) }),
    valid: [a, b],
    varied() {
      const value = varied();
      return dice.chance(0.7)
        ? dice.pick([
            [{ ...a, value }, b],
            [b, { ...a, value }],
            [a, { name: 'c', value }],
          ])
        : dice.pick([
            [b, a],
            [a, { name: 'a' }],
            [a, { ...b, name: 'a' }],
            [{ value: valid }],
            [a, null],
            [{ name: 1 }],
          ]);
    },
  };
}

function map(dice: Dice, depth: number, hasOld: boolean): GeneratedField {
  const { schema, valid, varied } = generatedField(dice, depth, hasOld);
  return {
    schema: mapOf(schema, {
      minProperties: dice.integer(2),
      maxProperties: 2,
      'x-kubernetes-map-type': dice.pick([undefined, 'granular', 'atomic']),
    }),
    valid: { a: valid },
    varied: () =>
      dice.pick([
        { a: varied() },
        { a: varied() },
        { a: valid, 'example.org/b': varied() },
        {},
        { a: valid, b: valid, c: valid },
      ]),
  };
}
