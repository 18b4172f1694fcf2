/** `features.tsv` has a row for each feature: its page of the manual, its short test in CI, and its commands. */
import { existsSync, globSync, readFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { type CallExpression, type Expression, parseSync } from '@swc/core';
import { commands } from '../../apps/orrery/src/command-table.ts';
import type { TestNode } from './needs.ts';
import { testFiles, tiersOfFile } from './tiers.ts';
import { dropVariations } from './variations.ts';

const features = readFileSync('tools/test/features.tsv', 'utf8')
  .trimEnd()
  .split(/\r?\n/)
  .slice(1)
  .map((line) => {
    const [name = '', page = '', test = '', names] = line.split('\t');
    return { name, page, test, commands: names?.split(', ') ?? [] };
  });

describe('the table of features', () => {
  const all = testFiles();

  it.each(features)('has a page and a test in CI for: $name', ({ page, test }) => {
    expect([page].filter((path) => !existsSync(path))).toEqual([]);
    expect([test].filter((path) => !all.includes(path))).toEqual([]);
    expect(tiersOfFile(test)).not.toContain('long');
    expect(titlesInCi(readFileSync(test, 'utf8'))).not.toEqual([]);
  });

  it('has every guide', () => {
    const pages = features.map(({ page }) => page);
    expect(globSync('docs/guides/*.md').filter((page) => !pages.includes(page))).toEqual([]);
  });

  it('has every command once', () => {
    const names = commands.filter(({ internal }) => !internal).map(({ name }) => name);
    expect(features.flatMap((feature) => feature.commands).sort()).toEqual(names.sort());
  });
});

it.each([
  ["it('a', run); it('b [long]', run)", ['a']],
  ["describe('a [long]', () => { it('b', run); })", []],
  ["describe.each(rows)('a', () => { it.concurrent.each(['b'])('c [long]', run); })", []],
  ["it('a [1 of kinds]', run); it('b [1 of kinds]', run)", ['a [1 of kinds]']],
])('CI runs these tests of %s: %j', (source, titles) => {
  expect(titlesInCi(source)).toEqual(titles);
});

/** Reads the source without running it, so it finds only the tests whose titles the file spells out. */
function titlesInCi(source: string): string[] {
  const root = { name: '', children: declaredIn(parseSync(source, { syntax: 'typescript', decorators: true })) };
  dropVariations(root, {});
  const titles = ({ name, children }: TestNode): string[] => children?.flatMap(titles) ?? [name];
  return titles(root);
}

function declaredIn(syntax: unknown): TestNode[] {
  if (typeof syntax !== 'object' || syntax === null) return [];
  if ('type' in syntax && syntax.type === 'CallExpression') {
    const { callee, arguments: operands } = syntax as CallExpression;
    const name = titleOf(operands[0]?.expression);
    if (name !== undefined && firstName(callee) === 'it') return [{ name }];
    if (name !== undefined && firstName(callee) === 'describe') return [{ name, children: declaredIn(operands) }];
  }
  return Object.values(syntax).flatMap(declaredIn);
}

/** Such as `it` for `it.each(rows)`. */
function firstName(callee: CallExpression['callee']): string | undefined {
  if (callee.type === 'CallExpression') return firstName(callee.callee);
  if (callee.type === 'MemberExpression') return firstName(callee.object);
  return callee.type === 'Identifier' ? callee.value : undefined;
}

function titleOf(operand: Expression | undefined): string | undefined {
  if (operand?.type === 'TemplateLiteral') return operand.quasis.map(({ raw }) => raw).join('');
  return operand?.type === 'StringLiteral' ? operand.value : undefined;
}
