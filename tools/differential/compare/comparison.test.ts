import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { parsedJson, rawJson } from '../run/api-connection.ts';
import { verdictOf } from '../run/verdict.ts';
import { Agreement } from './agreement.ts';
import { causesText } from './causes.ts';
import { type Comparison, compareCases } from './comparison.ts';
import { upstreamBugs } from './upstream-bugs.ts';

function response(code: number, body: unknown, headers = {}) {
  const text = JSON.stringify(body);
  return [{ label: 'case', request: 'POST /', verdict: verdictOf({ code, headers, text, body: parsedJson(text) }) }];
}

const created = (body: unknown) => response(201, body);
const invalid = (field: string, text: string) =>
  response(422, { kind: 'Status', reason: 'Invalid', message: `${field}: ${text}`, details: { causes: [{ field }] } });
const stored = (resourceVersion: string, ageMs: number) =>
  created({ metadata: { uid: randomUUID(), resourceVersion, creationTimestamp: new Date(Date.now() - ageMs) } });
const managedBy = (manager: string) => created({ metadata: { managedFields: [{ manager }] } });

test.each([
  ['uid, revision and the current time', stored('7', 0), stored('912', 5000), []],
  ['the order of keys', created({ a: 1, b: 2 }), created({ b: 2, a: 1 }), []],
  ['the order of items', created([1, 2]), created([2, 1]), ['object']],
  ['null for an empty list', created({ a: null }), created({ a: [] }), ['object']],
  ['a past time', created('2020-01-01T00:00:00Z'), created('2020-01-01T00:00:01Z'), ['object']],
  ['a rounded integer', created([rawJson('9007199254740993')]), created([2 ** 53]), ['object']],
  ['the field manager', managedBy('a'), managedBy('b'), ['managedFields']],
  ['a warning', response(201, {}, { warning: ['299 - "old"'] }), created({}), ['warnings']],
  ['the wording', invalid('a', 'too long'), invalid('a', 'too big'), ['message']],
  ['the field', invalid('a', 'bad'), invalid('b', 'bad'), ['fields', 'details', 'message']],
])('compares responses that differ in %s', (_what, upstream, ours, differences) => {
  expect(compareCases('script', upstream, ours).map((one) => one.differences)).toEqual([differences]);
});

test('a case that ran on only one server is a difference', () => {
  expect(causesText(compareCases('script', created({}), []))).toMatch(/^1 × code.*\n.*ran\n.*did not run/);
  expect(causesText(compareCases('script', [], created({})))).toMatch(/^1 × code.*\n.*did not run\n.*ran/);
});

test('groups one cause at several paths, after a graver one', () => {
  const wordings = ['spec.a[0].name', 'spec.b[3].name'].flatMap((path) =>
    compareCases(path, invalid(path, `"${path}" is too long`), invalid(path, `"${path}" is too big`)),
  );

  const text = causesText([...wordings, ...compareCases('script', invalid('a', 'bad'), created({}))]);

  expect(text.match(/^\d+ × \w+/gm)).toEqual(['1 × code', '2 × message']);
});

test('the targets allow one other status code in 2,000, but no 500 and no empty run', () => {
  const meetsTargets = (agreeing: number, others: Comparison[]) => {
    const agreement = new Agreement();
    const [same] = compareCases('script', created({}), created({}));
    for (const comparison of [...Array(agreeing).fill(same), ...others]) agreement.add(comparison);
    return agreement.meetsTargets;
  };
  const withCode = (code: number) => compareCases('script', created({}), response(code, {}));

  expect(meetsTargets(1999, withCode(400))).toBe(true);
  expect(meetsTargets(1998, withCode(400))).toBe(false);
  expect(meetsTargets(9999, withCode(500))).toBe(false);
  expect(meetsTargets(0, [])).toBe(false);
});

test('the manual names each exempted bug of upstream', () => {
  const page = readFileSync(new URL('../../../docs/conformance.md', import.meta.url), 'utf8');

  expect(upstreamBugs.map(({ name }) => name).filter((name) => !page.includes(name))).toEqual([]);
});
