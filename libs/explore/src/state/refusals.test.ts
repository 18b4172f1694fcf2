import { expect, it } from '@jest/globals';
import { isAboutImmutableField, isRefusal } from './refusals.ts';

it.each([
  ['InvalidSpec', true],
  ['the host one.invalid is invalid', true],
  ['serving http://one.invalid', false],
])('takes "%s" for a refusal: %s', (text, expected) => {
  expect(isRefusal(text)).toBe(expected);
});

it.each([
  ['Secret "a" is invalid: type: Invalid value: "a\\"b": field is immutable', true],
  ['Service "immutable-store" is invalid: spec.ports: Required value', false],
])('takes %j for the rejection of an immutable field: %s', (message, expected) => {
  expect(isAboutImmutableField(message)).toBe(expected);
});
