import type { Paint } from '../terminal/terminal.ts';
import { type Command, commonFlags, type Flags } from './command.ts';
import { findCommand } from './command-line.ts';

/** The help of the command that `words` name, of a group such as `storage`, or of the program. */
export function help(words: readonly string[], commands: readonly Command[], paint: Paint): string {
  const section = (title: string, lines: readonly string[] = []): string[] =>
    lines.length === 0 ? [] : ['', paint('bold', title), ...lines.map((line) => `  ${line}`)];
  const common = section('Options of every command', flagLines(commonFlags));
  const command = findCommand(words, commands);
  if (command) {
    return [
      `usage: orrery ${synopsis(command)} [options]\n\n${command.summary}`,
      ...section('Examples', command.examples),
      ...section('Options', flagLines(command.flags ?? {})),
      ...common,
    ].join('\n');
  }
  const group = commands.filter(({ name }) => name.startsWith(`${words[0]} `));
  const shown = (group.length > 0 ? group : commands).filter(({ internal }) => !internal);
  return [
    'usage: orrery <command> [options]',
    ...section('Commands', columns(shown.map((one) => [synopsis(one), one.summary]))),
    ...common,
    '\norrery help COMMAND shows its options.',
  ].join('\n');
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
