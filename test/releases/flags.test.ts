import { readFileSync } from 'node:fs';
import { runInThisContext } from 'node:vm';
import { afterEach, describe, expect, it } from '@jest/globals';
import { commonFlags, type Flags } from '../../apps/orrery/src/command-line/command.ts';
import { findCommand, flagsOfAll, parseCommandLine } from '../../apps/orrery/src/command-line/command-line.ts';
import { commands } from '../../apps/orrery/src/command-table.ts';
import { share } from '../../tools/test/rotation.ts';
import { keptOf, releases } from './releases.ts';

const accepted = new Set(
  commands.flatMap(({ name, flags }) =>
    Object.entries<Flags[string]>({ ...commonFlags, ...flags }).flatMap(([long, flag]) => [
      `${name} --${long}`,
      ...(flag.short ? [`${name} -${flag.short}`] : []),
    ]),
  ),
);

function flagsByCommand(file: string | URL): Map<string, string[]> {
  const lines = readFileSync(file, 'utf8').trimEnd().split('\n');
  return new Map(lines.map((line) => line.split(/ (?=-)/)).map(([command = '', ...flags]) => [command, flags]));
}

it.each(releases)('has every command and flag in the help of release %s', (release) => {
  const released = [...flagsByCommand(keptOf(release, 'flags.txt'))].flatMap(([command, flags]) =>
    flags.map((flag) => `${command} ${flag}`),
  );
  expect(released).toContain('up --nodes');
  expect(released.filter((flag) => !accepted.has(flag))).toEqual([]);
});

describe('flags of other commands', () => {
  /** Those that would change a command's result. The list grows only with a release's new commands and flags. */
  const refused = flagsByCommand(new URL('refused-flags.txt', import.meta.url));
  const all = flagsOfAll(commands);
  // Libraries are loaded outside Jest's sandbox, which has a copy of the environment.
  const env: NodeJS.ProcessEnv = runInThisContext('process.env');
  afterEach(() => void delete env.ORRERY_COMPAT);

  /** The parser's error for a command with these flags and the operands that it needs. */
  function errorsOf(name: string, flags: readonly string[]): string[] {
    const words = name.split(' ');
    const operands = findCommand(words, commands)?.operands?.filter((operand) => !operand.startsWith('[')) ?? [];
    const typed = flags.flatMap((flag) => (/^-[nlcs]$/.test(flag) || all[flag.slice(2)]?.value ? [flag, 'x'] : [flag]));
    try {
      expect(parseCommandLine([...words, ...typed, ...operands], commands).operands).toEqual(operands);
      return [];
    } catch (error) {
      return [`${name}: ${error}`];
    }
  }

  /** Gives each command of a release all the flags that only its others have. */
  function errorsOfRelease(release: string, isLeftOut: (command: string, flag: string) => boolean): string[] {
    const released = flagsByCommand(keptOf(release, 'flags.txt'));
    const flags = [...new Set([...released.values()].flat())];
    return [...released.keys()].flatMap((name) => {
      // The singular of its own flag is reported as a typo.
      const foreign = flags.filter(
        (flag) => !accepted.has(`${name} ${flag}`) && !accepted.has(`${name} ${flag === '-c' ? '--container' : flag}s`),
      );
      const tried = foreign.filter((flag) => !isLeftOut(name, flag));
      return errorsOf(name, tried);
    });
  }

  it.each(releases)('of release %s are accepted unless they would change the result', (release) => {
    const isRefused = (name: string, flag: string) => !!refused.get(name)?.includes(flag);
    expect(errorsOfRelease(release, isRefused)).toEqual([]);
  });

  it.each([...refused])('that would change the result of %s are refused', (name, flags) => {
    const foreign = flags.filter((flag) => !accepted.has(`${name} ${flag}`));
    expect(share(foreign, 3, name).filter((flag) => !errorsOf(name, [flag]).join().includes('has no --'))).toEqual([]);
  });

  it.each(releases)('of release %s are all accepted with ORRERY_COMPAT=0.2.0', (release) => {
    env.ORRERY_COMPAT = '0.2.0';
    expect(errorsOfRelease(release, () => false)).toEqual([]);
  });
});
