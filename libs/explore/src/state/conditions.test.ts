import { expect, it } from '@jest/globals';
import { hasLapsed } from './conditions.ts';

it.each([
  ['Synced=True (Done)', 'Synced=False (MirrorsDisabled)', true],
  ['Synced=False (MirrorsDisabled)', 'Synced=False (MirrorsDisabled)', false],
  ['Progressing=True', 'Progressing=False', false],
])('from %s to %s, a condition has lapsed: %s', (before, after, expected) => {
  expect(hasLapsed({ text: after, meaning: 'neutral' }, [{ text: before, meaning: 'neutral' }])).toBe(expected);
});
