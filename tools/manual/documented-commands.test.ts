import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { commonFlags, type Flags } from '../../apps/orrery/src/command-line/command.ts';
import { findCommand, parseCommandLine } from '../../apps/orrery/src/command-line/command-line.ts';
import { commands } from '../../apps/orrery/src/command-table.ts';
import { projectFiles } from '../../apps/orrery/src/commands/new-controller/project-files.ts';
import { projectNames } from '../../apps/orrery/src/commands/new-controller/project-names.ts';
import { fetchesFromRegistry, npmScripts, orreryCalls, shellLines } from './documented-commands.ts';
import { MarkdownPage, repository } from './markdown-page.ts';

const pages = MarkdownPage.all();
const lines = pages.flatMap((page) => shellLines(page).map((line) => ({ path: page.path, line })));

/** Prose may name a group of commands, and may omit operands or the last flag's value. */
function problemOf(args: readonly string[]): string | undefined {
  if (args.length === 1 && commands.some(({ name }) => name.startsWith(`${args[0]} `))) return undefined;
  const command = findCommand(args, commands);
  const flags: Flags = { ...commonFlags, ...command?.flags };
  const lastFlag = /^--(.+)/.exec(args.at(-1) ?? '')?.[1] ?? '';
  const value = flags[lastFlag]?.value === undefined ? [] : ['VALUE'];
  try {
    parseCommandLine([...args, ...value], commands);
    return undefined;
  } catch (error) {
    const isMention = args.filter((arg) => !arg.startsWith('-')).join(' ') === command?.name;
    const lacksOperand = /^orrery [\w -]+ takes one /.test((error as Error).message);
    return isMention && lacksOperand ? undefined : (error as Error).message;
  }
}

describe('documented commands', () => {
  it('parse, with their flags', () => {
    const calls = lines.flatMap(({ path, line }) => orreryCalls(line).map((args) => ({ path, args })));
    // The reference has synopses, and is generated from the table.
    const written = calls.filter(({ path }) => path !== 'docs/reference/command-line.md');
    const checked = written.map(({ path, args }) => ({ path, call: args.join(' '), problem: problemOf(args) }));
    expect(checked.length).toBeGreaterThan(100);
    expect(checked.filter(({ problem }) => problem)).toEqual([]);
  });

  it('parse in the examples of the help', () => {
    const calls = commands.flatMap(({ examples = [] }) => examples.flatMap(orreryCalls));
    expect(calls.map(problemOf).filter(Boolean)).toEqual([]);
  });

  it('name npm scripts that exist', () => {
    const scaffolded = projectFiles(projectNames('website'), 'orrery.tgz')['package.json'] ?? '';
    const manifests = [readFileSync(join(repository, 'package.json'), 'utf8'), scaffolded];
    const scripts: object = Object.assign({}, ...manifests.map((text) => JSON.parse(text).scripts));
    const unknown = lines.filter(({ line }) => npmScripts(line).some((name) => !Object.hasOwn(scripts, name)));
    expect(unknown).toEqual([]);
  });

  it('never fetch the unrelated package of the npm registry', () => {
    expect(pages.filter(({ text }) => fetchesFromRegistry(text)).map(({ path }) => path)).toEqual([]);
  });
});

describe('the checks', () => {
  it.each(['orrery upp', 'orrery up --node 3', 'orrery down --nodes 3', 'X=$(orrery list all) go test'])(
    'reject %s',
    (line) => expect(orreryCalls(line).map(problemOf)).toEqual([expect.any(String)]),
  );

  it.each([
    ['npx orrery up', true],
    ['npx -y orrery@latest up', true],
    ['npm install --save-dev orrery', true],
    ['npx --no-install orrery up', false],
    ['npm install --save-dev orrery-0.2.0.tgz', false],
  ])('know whether %s may fetch: %s', (line, fetches) => expect(fetchesFromRegistry(line)).toBe(fetches));
});
