import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { Document, parseAllDocuments, stringify } from 'yaml';
import { readCommonYaml } from './common-yaml.ts';
import { readYamlBody } from './read-yaml.ts';
import { UncommonYaml } from './yaml-cursor.ts';
import { asGoReads } from './yaml-schema.ts';

const runs = { seed: Number(process.env.ORRERY_SEED ?? 1), numRuns: Number(process.env.ORRERY_RUNS ?? 500) };

const common = (text: string) => readCommonYaml(text, Infinity);
const byLibrary = (text: string) =>
  parseAllDocuments(text, { ...asGoReads, uniqueKeys: false, logLevel: 'silent' })[0] ?? new Document(null);
const body = (text: string) => () => readYamlBody(Buffer.from(text));

describe('the one-pass reader of YAML', () => {
  const words = ['a', 'b c', ': ', '#', '-', '\n', '\n\n', '"', "'", '\\', 'yes', '010', '1.5', '[', ',', 'ü', '\t'];
  const text = fc
    .array(fc.constantFrom(...words, 'some more words, so that the line has to be folded'), { maxLength: 6 })
    .map((all) => `x${all.join('')}.`);
  const { value } = fc.letrec((tie) => ({
    value: fc.oneof({ maxDepth: 4 }, text, fc.integer(), fc.constant(null), tie('list'), tie('map')),
    list: fc.array(tie('value'), { maxLength: 3 }),
    map: fc.dictionary(fc.constantFrom('a', 'b c', 'k:{"x":1}', '__proto__'), tie('value'), { noNullPrototype: true }),
  }));
  const style = fc.record({
    collectionStyle: fc.constantFrom('block', 'flow'),
    defaultStringType: fc.constantFrom('PLAIN', 'QUOTE_DOUBLE', 'QUOTE_SINGLE', 'BLOCK_LITERAL', 'BLOCK_FOLDED'),
    defaultKeyType: fc.constant('PLAIN'),
    indent: fc.constantFrom(2, 4),

    lineWidth: fc.constantFrom(0, 60),
  });

  it('reads values in every style as the library does', async () => {
    const property = fc.property(value, style, (spec, options) => {
      const written = stringify({ spec }, options);
      expect(JSON.stringify(common(written))).toBe(
        JSON.stringify({ value: byLibrary(written).toJS(), repeatedKeys: [] }),
      );
    });
    await fc.assert(property, runs);
  });

  it('agrees with the library on any text that it accepts', async () => {
    const pieces =
      'a|b|1|~|: |:|- |-|? |\n|\n|\n  |\n  |\n    | |\t|[|]|{|}|, |"|\'| #c|&x |*x|<<: |!!str |>|>-|\\|a: |a:\n';
    const piece = fc.constantFrom(...pieces.split('|'), '|', '|+', '|2');
    const property = fc.property(fc.array(piece, { maxLength: 12, size: 'max' }), (all) => {
      const written = `${all.join('')}z\n`;
      const read = common(written);
      if (read instanceof UncommonYaml) return;
      const document = byLibrary(written);
      // Upstream does not mind the indentation inside of brackets and quotes either.
      if (document.errors.some(({ message }) => /sufficiently indented|Missing closing/.test(message))) return;
      expect(document.errors).toEqual([]);
      expect(read).toEqual({ value: document.toJS(), repeatedKeys: expect.anything() });
    });
    await fc.assert(property, { ...runs, numRuns: 10 * runs.numRuns });
  });

  it.each([
    ['a:\n- b\n- - c\nd: 1', { a: ['b', ['c']], d: 1 }],
    ['args: [\n  "a",\n]', { args: ['a'] }],
    ['a:\n  b: "one\ntwo"', { a: { b: 'one two' } }],
    ['? long key\n: b: 1\n  c: 2\n', { 'long key': { b: 1, c: 2 } }],
    ['a: &x\n  b: !!str 1\nc:\n  <<: *x\n  b: 2\n', { a: { b: '1' }, c: { b: 2 } }],
    ['a: |\r\n  x\r\n\r\n  y\r\n', { a: 'x\n\ny\n' }],
    ['{"a":1,"b":["\\u00fc"]}', { a: 1, b: ['ü'] }],
  ])('reads %j', (written, expected) => {
    expect(common(written)).toEqual({ value: expected, repeatedKeys: [] });
  });
});

describe('a YAML request body', () => {
  it('may use an anchor a thousand times', () => {
    const { value } = body(`a: &a {b: 1}\nlist:\n${'- *a\n'.repeat(1_000)}`)();
    expect(value).toEqual({ a: { b: 1 }, list: Array(1_000).fill({ b: 1 }) });
  });

  const doubling = (entry: (alias: string) => string) =>
    `a0: &a0 {k: [1]}\n${Array.from({ length: 40 }, (_, i) => `a${i + 1}: &a${i + 1} ${entry(`*a${i}`)}\n`).join('')}`;

  it.each([
    ['lists that double', doubling((alias) => `[${alias}, ${alias}]`)],
    ['a long string', `a: &a ${'x'.repeat(100_000)}\nb: [${'*a,'.repeat(50)}]`],
    ['a long string behind a tag', `t: !!int 1\na: &a ${'x'.repeat(100_000)}\nb: [${'*a,'.repeat(50)}]`],
  ])('is refused where aliases multiply %s', (_, written) => {
    expect(body(written)).toThrow(/excessive alias|limit is 250000 values/i);
  });

  it('may merge the same map twice at each of 40 levels, whichever reader gets it', () => {
    const merges = doubling((alias) => `{<<: [${alias}, ${alias}]}`);
    for (const head of ['', 't: !!int 1\n']) expect(body(head + merges)().value).toMatchObject({ a40: { k: [1] } });
  });

  it('may have any tag while it is small, and names the line and the limit when it is not', () => {
    const tagged = (items: number) => `a: 1\nb: !!int "2"\nc:\n${'- x\n'.repeat(items)}`;
    expect(body(tagged(1_000))().value).toMatchObject({ b: 2 });
    expect(body(tagged(10_000))).toThrow(/line 2 has .* limit for such YAML is 20000 tokens/);
  });
});
