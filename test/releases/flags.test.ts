import { readFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { commonFlags, type Flags } from '../../apps/orrery/src/command-line/command.ts';
import { commands } from '../../apps/orrery/src/command-table.ts';
import { keptOf, releases } from './releases.ts';

const accepted = new Set(
  commands.flatMap(({ name, flags }) =>
    Object.entries<Flags[string]>({ ...commonFlags, ...flags }).flatMap(([long, flag]) => [
      `${name} --${long}`,
      ...(flag.short ? [`${name} -${flag.short}`] : []),
    ]),
  ),
);

it.each(releases)('has every command and flag in the help of release %s', (release) => {
  const lines = readFileSync(keptOf(release, 'flags.txt'), 'utf8').trimEnd().split('\n');
  const released = lines.flatMap((line) => {
    const [command, ...flags] = line.split(/ (?=-)/);
    return flags.map((flag) => `${command} ${flag}`);
  });
  expect(released).toContain('up --nodes');
  expect(released.filter((flag) => !accepted.has(flag))).toEqual([]);
});
