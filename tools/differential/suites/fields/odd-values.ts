import type { FieldType } from '@orrery/api';
import { rawJson } from '../../run/api-connection.ts';
import type { Dice } from '../../run/dice.ts';

const words = (text: string) => text.split(' ');

const texts = [
  ...words('Unknown My_Name a.b a/b a/b/c a:b a,b a=b -a 1st 123 true * *.example.com . .. ../up /abs 50% größe 名前'),
  ...words(
    '$(VAR) <none> kubernetes.io/x Example.com/x system:x http://example.com 192.0.2.300 192.0.2.7/24 2001:DB8::1',
  ),
  ...[' ', 'two words', '{{ .Values.name }}'],
  ...[16, 53, 63, 64, 129, 254, 1025].map((length) => 'x'.repeat(length)),
];

const slips: readonly ((text: string) => string)[] = [
  (text) => text.toUpperCase(),
  (text) => (text === text.toLowerCase() ? text.charAt(0).toUpperCase() + text.slice(1) : text.toLowerCase()),
  (text) => text.slice(0, -1),
  (text) => ` ${text}`,
  (text) => `"${text}"`,
  ...[' ', '\n', '-', '.', '/', '_1', '.v2'].map((suffix) => (text: string) => text + suffix),
];

const integers = [-1, -1, -1, -100, 0, 1, 101, 512, 1001, 65_535, 65_536, 100_001, 2 ** 31 - 1, 2 ** 31];

const oddValues = {
  int32: [...integers, -(2 ** 31)],
  int64: [...integers, 2 ** 32 + 1, 2 ** 53 - 1, rawJson('9223372036854775807'), rawJson('9223372036854775808')],
  double: [-1, 0, 0.1, 1e30],
  boolean: [true, false],
  bytes: ['plain text', 'YQ', 'YQ=', 'YQ==\n', 'YQ==YQ==', 'a-_b', 'YWJj\nZGVm', 'YR==', '=', 'YWJjZ', [1, 2]],
  intOrString: [-1, 0, 101, 65_536, 2 ** 31, ...words('0% 100% 101% -5% 1.5% % 80 HTTP a--b a-very-long-port-name')],
  quantity: [
    ...words('-1 -1Gi 0 0.0001 1.5 100m 1500m 0.1Gi 1024Mi 1e3 1E 1000E 9Ei 1n +1 .5 01 1GB 1gi 1K Mi 1,5 1.2.3'),
    ...['1 Gi', ' 1', 0.5, 0.0001, 3, -2],
  ],
  time: [
    ...words('2020-05-01 2020-05-01T10:00:00 2020-05-01T10:00Z 2020-02-30T10:00:00Z 2020-13-01T10:00:00Z now'),
    ...words('2020-05-01T10:00:00Z 2020-05-01T10:00:00.123Z 2020-05-01T10:00:00.123456 2020-05-01T24:00:00Z'),
    ...words('2020-05-01T10:00:00.123456+02:00 2020-05-01T10:00:00+0200 2020-05-01T10:00:00.123456789Z'),
    ...words('0001-01-01T00:00:00Z 1970-01-01T00:00:00Z 2020-5-1T10:00:00Z 2020-05-01T10:00:00+00:00Z'),
    '2020-05-01 10:00:00Z',
  ],
  any: ['text', 1, true, [], [{ a: 1 }], { a: null }],
};

/** Of the right JSON type, but probably out of range or malformed. `valid` is a valid value. */
export function oddValue(
  type: Exclude<FieldType, { kind: 'object' | 'list' | 'map' }>,
  valid: unknown,
  dice: Dice,
): unknown {
  const name = type.kind === 'scalar' ? type.scalar : type.kind;
  return name === 'string' ? oddText(String(valid), dice) : dice.pick<unknown>(oddValues[name]);
}

export function oddText(valid: string, dice: Dice): string {
  return dice.chance(0.4) ? dice.pick(slips)(valid) : dice.pick(texts);
}

/** As from missing or surplus quotes, dashes and indentation in YAML. */
export function wronglyTyped(valid: unknown, dice: Dice): unknown {
  if (Array.isArray(valid)) return dice.pick([valid[0] ?? 1, {}, 'a,b', '', false]);
  if (typeof valid === 'object') return dice.pick([[valid], [], 'text', '', 1, true]);
  if (typeof valid === 'string') return dice.pick([8080, 1.5, true, [valid], { name: valid }]);
  if (typeof valid === 'boolean') return dice.pick([String(valid), 'yes', 1, {}]);
  return dice.pick([String(valid), '30s', 1.5, rawJson('2.0'), rawJson('1e2'), true, [valid]]);
}

export function emptyLike(valid: unknown): unknown {
  if (typeof valid === 'object') return Array.isArray(valid) ? [] : {};
  if (typeof valid === 'string') return '';
  return typeof valid === 'boolean' ? false : 0;
}
