import { expect, it } from '@jest/globals';
import { recorderArguments, recorderOptions } from './history-options.ts';

it('hands size and age on to the launcher unchanged', () => {
  const options = recorderOptions('1.5Gi', '90m');
  const [size, age] = recorderArguments(options).map((flag) => flag.split('=')[1]);

  expect(options).toEqual({ bytesMax: 1.5 * 2 ** 30, ageMaxMs: 90 * 60_000 });
  expect(recorderOptions(size, age)).toEqual(options);
});

it.each(['', '0', '-1Gi', '512', '1TB', '9'.repeat(30)])('rejects "%s" as a size and as an age', (text) => {
  expect(() => recorderOptions(text, undefined)).toThrow(/--history-size must be/);
  expect(() => recorderOptions(undefined, text)).toThrow(/--history-age must be/);
});
