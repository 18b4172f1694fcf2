import { expect, it } from '@jest/globals';
import { editStandardLibrary } from './standard-library-edits.ts';

it.each(['go1.26.1', 'go1.99.0', 'go1.27rc1', 'devel go1.27-abcdef'])('rejects %s', (version) => {
  expect(() => editStandardLibrary(version, () => '')).toThrow(`, not ${version}`);
});

it('rejects a known version whose source differs', () => {
  expect(() => editStandardLibrary('go1.27.1', () => 'package runtime')).toThrow('runtime/time.go of this go1.27.1');
});
