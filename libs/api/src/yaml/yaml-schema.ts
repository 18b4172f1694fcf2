import {
  type Alias,
  type DocumentOptions,
  isAlias,
  isMap,
  isSeq,
  type ParseOptions,
  Scalar,
  type ScalarTag,
  type SchemaOptions,
} from 'yaml';
import { JsonTally } from '../limits/json-size.ts';
import { isInexactInteger } from '../schema/inexact-integers.ts';

/** Words that YAML 1.1 takes for booleans. Upstream's library (go-yaml 2) does so for keys as well: `on: x` has the key `true`. */
const booleans: ScalarTag = {
  tag: 'tag:yaml.org,2002:bool',
  default: true,
  test: /^(?:y|Y|yes|Yes|YES|on|On|ON|true|True|TRUE|n|N|no|No|NO|off|Off|OFF|false|False|FALSE)$/,
  resolve: (text) => /^(?:y|on|true)/i.test(text),
};

/** Go keeps a row of digits that overflows a float as a string. A bigint of megabytes would take seconds. */
const numberLengthMax = 310;

/** Go's forms of an integer: a leading zero means octal, underscores may stand between digits. What a number would round is a bigint. */
const integers: ScalarTag = {
  tag: 'tag:yaml.org,2002:int',
  default: true,
  test: /^[-+]?(?:0[xX][\da-fA-F_]+|0[bB][01_]+|0[oO][0-7_]+|0[0-7_]*|[1-9][\d_]*)$/,
  resolve: (text) => {
    if (text.length > numberLengthMax) return text;
    const value = integerOf(text);
    return isInexactInteger(String(value)) ? value : Number(value);
  },
};

/** Whatever looks like a number and is no integer, such as `08`. YAML 1.1's base 60 is no number to upstream either. */
const floats: ScalarTag = {
  tag: 'tag:yaml.org,2002:float',
  default: true,
  test: /^[-+]?(?:\.\d[\d_]*|\d[\d_]*(?:\.[\d_]*)?)(?:[eE][-+]?\d+)?$/,
  resolve: (text) => Number(text.replaceAll('_', '')),
};

/** Numbers of YAML that JSON does not have. */
const unspeakable: ScalarTag = {
  tag: 'tag:yaml.org,2002:float',
  default: true,
  test: /^(?:[-+]?\.(?:inf|Inf|INF)|\.(?:nan|NaN|NAN))$/,
  resolve: (text, onError) => {
    const value = /n$/i.test(text) ? 'NaN' : text.startsWith('-') ? '-Inf' : '+Inf';
    onError(`json: unsupported value: ${value}`);
    return text;
  },
};

type MergeInto = NonNullable<Scalar['addToJSMap']>;

/** Merges may double at each step. They are kept out of the library's count of aliases, which rejects ordinary ones: each map is converted once, and each document has a limit. */
const mergedFields = new WeakMap<object, unknown>();
const mergedSizes = new WeakMap<object, JsonTally>();

function resolveUncounted(alias: Alias, context: NonNullable<Parameters<MergeInto>[0]>) {
  const { maxAliasCount } = context;
  context.maxAliasCount = -1;
  try {
    return alias.resolve(context.doc, context);
  } finally {
    context.maxAliasCount = maxAliasCount;
  }
}

/** Sets all fields of the maps behind `<<`, also those that stand before it; of several maps the first wins. */
const mergeInto: MergeInto = (context, map, value) => {
  const resolved = (node: unknown) => (context && isAlias(node) ? resolveUncounted(node, context) : node);
  const source = resolved(value);
  const maps = isSeq(source) ? source.items.map(resolved).reverse() : [source];
  for (const merged of maps) {
    if (!isMap(merged)) throw new Error('map merge requires map or sequence of maps as the value');
    const fields = mergedFields.get(merged) ?? merged.toJSON(null, context);
    mergedFields.set(merged, fields);
    const tally = mergedSizes.get(context ?? map) ?? new JsonTally();
    mergedSizes.set(context ?? map, tally);
    if (!tally.add(fields)) throw new Error(`document contains excessive aliasing: ${tally.excess}`);
    Object.defineProperties(map, Object.getOwnPropertyDescriptors(fields));
  }
};

const merges: ScalarTag = {
  tag: 'tag:yaml.org,2002:merge',
  default: 'key',
  test: /^<<$/,
  resolve: () => Object.assign(new Scalar(Symbol('<<')), { addToJSMap: mergeInto }),
};

type Options = ParseOptions & DocumentOptions & SchemaOptions;

/** Plain scalars and `<<` mean what they mean to upstream. Timestamps stay texts. */
export const asGoReads: Options = {
  version: '1.2',
  customTags: (tags) => [booleans, integers, floats, unspeakable, merges, ...tags],
};

const typedScalars = [booleans, integers, floats, unspeakable];
/** Most scalars are words or names, which none of the patterns above has to see. */
const mayBeTyped = /^(?:[-+.\d~]|[yYnNoOtTfF][a-zA-Z]{0,4}$)/;

/** The value of a plain scalar, as `asGoReads` resolves it; `undefined` where JSON has none. */
export function plainValue(text: string): unknown {
  if (!mayBeTyped.test(text)) return text;
  if (/^[1-9]\d{0,14}$/.test(text)) return Number(text);
  if (/^(?:~|null|Null|NULL)$/.test(text)) return null;
  const tag = typedScalars.find(({ test }) => test?.test(text));
  if (tag === undefined) return text;
  return tag === unspeakable ? undefined : tag.resolve(text, () => undefined, {});
}

function integerOf(text: string): bigint {
  const digits = text.replaceAll('_', '').replace(/^[-+]/, '');
  const value = BigInt(digits.replace(/^0[oO]?(?=[0-7])/, '0o'));
  return text.startsWith('-') ? -value : value;
}
