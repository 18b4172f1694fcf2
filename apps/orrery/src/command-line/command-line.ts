import { parseArgs } from 'node:util';
import { UsageError } from '@orrery/cluster/basics';
import { type Call, type Command, commonFlags, type Flags, type Values } from './command.ts';
import { dashProblem, flagAdvice, foreignFlagAdvice, operandAdvice, unknownCommand } from './usage-advice.ts';

export interface CommandLine extends Omit<Call, 'terminal'> {
  readonly command: Command;
}

/** Reads the arguments after the program's name; flags may stand anywhere. Throws `UsageError`. */
export function parseCommandLine(args: readonly string[], commands: readonly Command[]): CommandLine {
  const all = flagsOfAll(commands);
  const words = wordsOf(args, all);
  const entry = findCommand(words, commands);
  if (!entry) throw new UsageError(unknownCommand(words, commands));
  const isSwitched = entry.runningClusterWith !== undefined && entry.runningClusterWith in skim(args, all).values;
  const command: Command = isSwitched ? { ...entry, cluster: 'running' } : entry;
  const own = { ...commonFlags, ...command.flags };
  const wrongDash = dashProblem(args, own);
  if (wrongDash) throw new UsageError(wrongDash);
  // A letter stands for the first flag that has it, which is to be the command's own.
  const known = { ...own, ...all, ...own };
  const typed = parse(args, known, command);
  const operands = wordsOf(args, known).slice(command.name.split(' ').length);
  const afterDashes = args.includes('--') ? args.slice(args.indexOf('--') + 1) : undefined;
  const foreign = command.name === 'help' ? undefined : Object.keys(typed).find((name) => !(name in own));
  if (foreign !== undefined) {
    const client = afterDashes
      ? undefined
      : operands[command.operands?.findIndex((one) => /^\[?COMMAND/.test(one)) ?? -1];
    const isClients = client !== undefined && foreign in skim(args.slice(args.indexOf(client)), known).values;
    const advice = isClients
      ? `; to pass it on, put -- before ${client}`
      : foreignFlagAdvice(foreign, command, commands);
    throw new UsageError(`orrery ${command.name} has no --${foreign}${advice}`);
  }
  checkOperands(command, operands);
  return { command, operands, afterDashes, values: { ...defaultValues(own), ...typed }, given: typed };
}

/** The values of a command line that gives none of the flags. */
export function defaultValues<F extends Flags>(flags: F): Values<F> {
  return Object.fromEntries(
    Object.entries(flags).map(([name, flag]) => [
      name,
      flag.value === undefined && !flag.isOnByDefault ? false : flag.default,
    ]),
  ) as Values<F>;
}

/** The command with whose name the words begin. */
export function findCommand(words: readonly string[], commands: readonly Command[]): Command | undefined {
  return commands.find(({ name }) => name.split(' ').every((word, index) => words[index] === word));
}

export function flagsOfAll(commands: readonly Command[]): Flags {
  return Object.assign({}, commonFlags, ...commands.map(({ flags }) => flags));
}

/** Tells flags from words, and finds fault with nothing. */
export function skim(args: readonly string[], flags: Flags) {
  return parseArgs({ args: [...args], options: optionsOf(flags), strict: false, tokens: true });
}

/** The command's name and its operands; `--help` and `--version` stand for commands. */
function wordsOf(args: readonly string[], flags: Flags): string[] {
  if (args.length === 0) return ['overview'];
  const { values, positionals } = skim(args, flags);
  if (values.help) return ['help', ...positionals];
  return positionals.length > 0 ? positionals : [values.version ? 'version' : 'help'];
}

function optionsOf(flags: Flags) {
  return Object.fromEntries(
    Object.entries(flags).map(([name, { value, short, multiple = false }]) => [
      name,
      { type: value === undefined ? 'boolean' : 'string', multiple, ...(short && { short }) } as const,
    ]),
  );
}

function parse(args: readonly string[], flags: Flags, { name, flags: own }: Command): object {
  try {
    // `parseArgs` takes no value for a switch.
    const stated = skim(args, flags)
      .tokens.filter((token) => token.kind === 'option')
      .filter(({ name, value = 'true' }) => flags[name]?.isOnByDefault && (value === 'true' || value === 'false'));
    const rest = args.filter((_, at) => !stated.some(({ index }) => index === at));
    const { values } = parseArgs({ args: rest, options: optionsOf(flags), allowPositionals: true });
    return { ...values, ...Object.fromEntries(stated.map(({ name, value }) => [name, value !== 'false'])) };
  } catch (cause) {
    const reason = (cause as Error).message.replace(/\. To specify a positional.*|\.$/s, '');
    const unknown = Object.keys(skim(args, flags).values).find((flag) => flag.length > 1 && !(flag in flags));
    const advice = unknown === undefined ? '' : flagAdvice(unknown, { ...own, ...commonFlags });
    throw new UsageError(`${reason}; orrery ${name} --help lists the options${advice}`, { cause });
  }
}

function checkOperands(command: Command, words: readonly string[]): void {
  const { name, operands = [] } = command;
  const needed = operands.filter((operand) => !operand.startsWith('['));
  const surplus = operands.at(-1)?.endsWith('...]') ? [] : words.slice(operands.length);
  if (words.length >= needed.length && surplus.length === 0) return;
  if (needed.length === 0)
    throw new UsageError(`orrery ${name} takes no "${surplus.join(' ')}"; orrery help ${name} shows its usage`);
  const wanted = needed.map((operand) => (operand.includes('|') ? `one of ${operand}` : `one ${operand}`));
  throw new UsageError(`orrery ${name} takes ${wanted.join(' and ')}${operandAdvice(command, words)}`);
}
