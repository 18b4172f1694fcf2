import { describe, expect, it } from '@jest/globals';
import { batchArguments, batchFileOf } from './batch-file.ts';

describe('a command on Windows', () => {
  const files = ['C:\\npm\\orrery', 'C:\\npm\\orrery.cmd', 'C:\\npm\\go.cmd', 'C:\\go\\go.exe', 'hack\\test.bat'];

  it.each([
    ['orrery', 'C:\\npm\\orrery.cmd'],
    ['orrery.cmd', 'C:\\npm\\orrery.cmd'],
    ['./hack/test', 'hack\\test.bat'],
    ['go', undefined],
    ['missing', undefined],
  ])('%s is the batch file %s', (command, file) => {
    expect(batchFileOf(command, { Path: 'C:\\go;"C:\\npm"' }, (path) => files.includes(path))).toBe(file);
  });

  it.each([
    ['./...', './...'],
    ['', '""'],
    ['A|B & C', '"A|B & C"'],
    ['say "hi"', '"say ""hi"""'],
    ['C:\\a\\', '"C:\\a\\\\"'],
    ['30%', '"30%%cd:~,%"'],
  ])('passes %j to a batch file as %s', (word, expected) => {
    expect(batchArguments('my test.cmd', [word]).at(-1)).toBe(`""my test.cmd" ${expected}"`);
  });

  it('rejects a line break', () => expect(() => batchArguments('a.cmd', ['a\nb'])).toThrow('line break'));
});
