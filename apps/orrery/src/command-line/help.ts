import type { Paint } from '../terminal/terminal.ts';
import { type Command, commonFlags, type Flags, groupedFlags } from './command.ts';
import { findCommand } from './command-line.ts';
import { commandsByJob, firstWord } from './jobs.ts';

const usage = 'usage: orrery <command> [options]';

const firstSteps = [
  ['orrery up', 'start a cluster for kubectl and Helm'],
  ['orrery envtest -- make test', 'run an envtest suite on Orrery'],
  ['orrery explore -- bin/manager', 'search an operator for bugs'],
  ['orrery why', 'say what is wrong in the cluster'],
  ['orrery down', 'stop the cluster'],
] as const;

/** What `orrery` prints without arguments. It fits a screen of 24 lines and 80 columns. */
export function overview(commands: readonly Command[], paint: Paint): string {
  const jobs = commandsByJob(commands).map(([job, own]) => [job, [...new Set(own.map(firstWord))].join(', ')] as const);
  return [
    usage,
    ...section(paint, 'Start with', columns(firstSteps)),
    ...section(paint, 'Commands', columns(jobs)),
    '\norrery help describes each command, and orrery help COMMAND its options.',
  ].join('\n');
}

/** The help of the command that `words` name, of a group such as `storage`, or of the program. */
export function help(words: readonly string[], commands: readonly Command[], paint: Paint): string {
  const common = section(paint, 'Options of every command', flagLines(commonFlags));
  const command = findCommand(words, commands);
  if (command) {
    return [
      `usage: orrery ${synopsis(command)} [options]\n\n${command.summary}`,
      ...section(paint, 'Examples', command.examples),
      ...groupedFlags(command).flatMap(([heading, flags]) => section(paint, heading, flagLines(flags))),
      ...common,
    ].join('\n');
  }
  const group = commands.filter(({ name }) => name.startsWith(`${words[0]} `));
  return [
    usage,
    ...commandsByJob(group.length > 0 ? group : commands).flatMap(([job, own]) =>
      section(paint, job, columns(own.map((one) => [synopsis(one), one.summary]))),
    ),
    ...common,
    '\norrery help COMMAND shows its options.',
  ].join('\n');
}

function section(paint: Paint, title: string, lines: readonly string[] = []): string[] {
  return lines.length === 0 ? [] : ['', paint('bold', title), ...lines.map((line) => `  ${line}`)];
}

function synopsis({ name, operands = [] }: Command): string {
  return [name, ...operands].join(' ');
}

function flagLines(flags: Flags): string[] {
  return columns(
    Object.entries(flags).map(([name, flag]) => [
      [flag.short && `-${flag.short},`, `--${name}`, flag.value].filter(Boolean).join(' '),
      flag.default ? `${flag.about} (default ${flag.default})` : flag.about,
    ]),
  );
}

/** A longer term gets a line of its own. */
const termWidthMax = 36;

function columns(rows: readonly (readonly [term: string, about: string])[]): string[] {
  const width = Math.max(0, ...rows.map(([term]) => (term.length > termWidthMax ? 0 : term.length)));
  return rows.flatMap(([term, about]) =>
    [...(term.length > width ? [''] : []), ...about.split('\n')].map((line, index) =>
      `${(index === 0 ? term : '').padEnd(width)}  ${line}`.trimEnd(),
    ),
  );
}
