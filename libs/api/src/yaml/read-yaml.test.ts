import { describe, expect, it } from '@jest/globals';
import { readYaml, readYamlDocuments } from './read-yaml.ts';

describe('a plain scalar of YAML', () => {
  it.each([
    ['yes', true],
    ['Off', false],
    ['y', true],
    ['"yes"', 'yes'],
    ['yEs', 'yEs'],
    ['010', 8],
    ['-0o10', -8],
    ['08', 8],
    ['0x1F', 31],
    ['0b101', 5],
    ['1_000', 1000],
    ['+12', 12],
    ['1e3', 1000],
    ['1.5', 1.5],
    ['.5', 0.5],
    ['12:30:45', '12:30:45'],
    ['2026-11-21', '2026-11-21'],
    ['2026-11-21T10:00:00Z', '2026-11-21T10:00:00Z'],
    ['1.2.3', '1.2.3'],
    ['0', 0],
    ['~', null],
  ])('%s is %j', (text, value) => {
    expect(readYaml(`a: ${text}`).value).toEqual({ a: value });
  });

  it('may be a key, which is a text in the end', () => {
    expect(readYaml('on: 1\n0x10: 2').value).toEqual({ true: 1, 16: 2 });
  });

  it('may be too large for a number of JavaScript', () => {
    const text = 'a: 9223372036854775807\nb: "9223372036854775807"\nc: 9223372036854775808\nd: -0x7fffffffffffffff';
    expect(readYaml(text).value).toEqual({
      a: 9223372036854775807n,
      b: '9223372036854775807',
      c: 2 ** 63,
      d: -9223372036854775807n,
    });
  });

  it.each(['.inf', '-.Inf', '.nan'])('is refused where JSON has no word for it: %s', (text) => {
    expect(() => readYaml(`a: ${text}`)).toThrow('json: unsupported value: ');
  });
});

describe('a merge key of YAML', () => {
  it.each([
    ['before own keys', '{<<: *x, b: 2}', { b: 2, c: 1 }],
    ['behind own keys, which it overwrites', '{b: 2, <<: *x}', { b: 1, c: 1 }],
    ['with several maps, of which the first wins', '{<<: [{c: 3}, *x]}', { b: 1, c: 3 }],
    ['as a text', '{"<<": 1}', { '<<': 1 }],
  ])('%s', (_name, map, value) => {
    expect(readYaml(`a: &x {b: 1, c: 1}\nmerged: ${map}`).value).toMatchObject({ merged: value });
  });

  it('is refused with anything but maps', () => {
    expect(() => readYaml('a: {<<: 1}')).toThrow('yaml: map merge requires map or sequence of maps as the value');
  });
});

describe('a YAML file', () => {
  const text = 'street: "Bahnhofstraße 3"\n';
  const value = { street: 'Bahnhofstraße 3' };
  const utf16 = Buffer.from(`\uFEFF${text}`, 'utf16le');

  it.each([
    ['UTF-8', Buffer.from(text)],
    ['UTF-8 with a byte-order mark', Buffer.from(`\uFEFF${text}`)],
    ['UTF-16', utf16],
    ['UTF-16, high byte first', Buffer.from(utf16).swap16()],
    ['a separator before and behind', Buffer.from(`---\n${text}---\n`)],
    ['another document behind', Buffer.from(`${text}---\nother: {}\n`)],
  ])('may be %s', (_name, bytes) => {
    expect(readYaml(bytes).value).toEqual(value);
  });

  it.each([
    ['61 3a 20 df 65', 'invalid trailing UTF-8 octet'],
    ['61 3a 20 ff', 'invalid leading UTF-8 octet'],
    ['61 3a 20 c3', 'incomplete UTF-8 octet sequence'],
    ['61 3a 20 c0 80', 'invalid length of a UTF-8 sequence'],
    ['61 3a 20 ed a0 80', 'invalid Unicode character'],
    ['61 3a 20 07', 'control characters are not allowed'],
    ['ff fe 61', 'incomplete UTF-16 character'],
  ])('of the bytes %s is refused', (bytes, cause) => {
    expect(() => readYaml(Buffer.from(bytes.replaceAll(' ', ''), 'hex'))).toThrow(`yaml: ${cause}`);
  });

  it('is refused with the line of its fault', () => {
    expect(() => readYaml('a: 1\nb: [')).toThrow(/^yaml: line \d: /);
  });

  it.each(['[', '{a: ', '- '])('is refused where "%s" nests too deeply', (opening) => {
    expect(() => readYaml(opening.repeat(500_000))).toThrow('yaml: exceeded max depth of 1000');
  });

  it('tells repeated keys in the order of the text, each within its own map', () => {
    expect(readYaml('a:\n  a: 1\n  b: 1\n  "b": 2\nb: 1\na: 2').repeatedKeys).toEqual([
      { key: 'b', line: 4 },
      { key: 'a', line: 6 },
    ]);
  });

  it('tells which keys it repeats', () => {
    expect(readYaml('a: 1\nb: 2\na: 3')).toEqual({ value: { a: 3, b: 2 }, repeatedKeys: [{ key: 'a', line: 3 }] });
  });
});

describe('a text with several documents', () => {
  it('gives each one that is not empty, with its line', () => {
    const documents = readYamlDocuments('---\n# Source: a\na: yes\n---\n# nothing\n--- # c\r\nb: 010\r\n---\n');
    expect(documents.map(({ value, line }) => [line, value])).toEqual([
      [3, { a: true }],
      [7, { b: 8 }],
    ]);
  });

  it('may have carriage returns alone as line breaks', () => {
    expect(readYamlDocuments('a: |\r  x\r---\rb: 2\r').map(({ value }) => value)).toEqual([{ a: 'x\n' }, { b: 2 }]);
  });

  it('names the line of an error in a later document', () => {
    expect(() => readYamlDocuments('a: 1\n---\nb: 1\n c: 2\n')).toThrow('yaml: line 3');
  });
});

describe('a file', () => {
  const lines = (count: number, line: (index: number) => string) =>
    Array.from({ length: count }, (_, i) => line(i)).join('\n');
  const emptyLists = `a0: &a0 []\n${lines(8, (i) => `a${i + 1}: &a${i + 1} [${Array(6).fill(`*a${i}`)}]`)}`;
  const longString = `a: &a ${'x'.repeat(100_000)}\nb: [${Array(99).fill('*a')}]`;
  const anchors = lines(1_001, (i) => `a${i}: [&a${i} 1, *a${i}]`);
  /** Sends a document to the library. */
  const tag = '\ntagged: !!seq []';

  it.each([
    ['empty lists that multiply', emptyLists, 'more than 250000 values'],
    ['the same beside a tag', emptyLists + tag, 'values'],
    ['a long string many times', longString, 'more than 3145728 bytes'],
    ['the same beside a tag', longString + tag, 'bytes'],
    ['a value that contains itself', 'a: &a {b: [*a]}', 'more than 1000 levels of nesting'],
    ['many aliases beside a tag', anchors + tag, 'limit is 1000 aliases'],
  ])('with %s is refused', (_, text, limit) => {
    expect(() => readYamlDocuments(`first: 1\n---\n${text}`)).toThrow(new RegExp(`excessive aliasing: .*${limit}`));
  });

  it('may have many aliases that do not multiply', () => {
    expect(readYamlDocuments(anchors)[0]?.value).toMatchObject({ a1000: [1, 1] });
  });

  it('gives the lines of documents and repeated keys whichever reader takes them', () => {
    const documents = readYamlDocuments('# c\n\na: 1\n---\nb: !!seq []\nb: 1\n--- {c: 1}\n---\n\nd: 1\nd: 2\n');
    expect(documents.map(({ line, repeatedKeys }) => [line, ...repeatedKeys.map(({ line }) => line)])).toEqual([
      [3],
      [5, 6],
      [7],
      [10, 11],
    ]);
  });
});
