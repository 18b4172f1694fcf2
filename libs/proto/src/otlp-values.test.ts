import { expect, test } from '@jest/globals';
import { encodeMessage } from './encode-message.ts';
import { AnyValue, anyValue, keyValues, unixNanos } from './otlp.ts';

const hexOf = (value: unknown) => Buffer.from(encodeMessage(AnyValue, anyValue(value))).toString('hex');

test.each([
  ['a', '0a0161'],
  ['', '0a00'],
  [false, '1000'],
  [300, '18ac02'],
  [0.5, '21000000000000e03f'],
  [null, ''],
  [[true], '2a040a021001'],
  [{ a: 1 }, '32090a070a016112021801'],
])('%j is encoded as %s', (value, hex) => {
  expect(hexOf(value)).toBe(hex);
});

test('deep nesting is cut off', () => {
  const deep = JSON.parse(`${'['.repeat(2000)}${']'.repeat(2000)}`);
  expect(hexOf(deep).length).toBeLessThan(200);
});

test('undefined attributes are left out', () => {
  expect(keyValues({ a: undefined, b: 0 }).map(({ key }) => key)).toEqual(['b']);
});

test('times keep their microseconds', () => {
  expect(unixNanos(1_798_331_597_123.456)).toBe(1_798_331_597_123_456_000n);
});
