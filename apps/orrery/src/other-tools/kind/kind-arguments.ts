import { parseArgs } from 'node:util';
import { parseDuration } from '@orrery/runtime';
import { KindError } from './kind-call.ts';

const flagTypes = {
  all: { type: 'boolean', short: 'A' },
  'all-clusters': { type: 'boolean', short: 'A' },
  config: { type: 'string' },
  help: { type: 'boolean', short: 'h' },
  image: { type: 'string' },
  internal: { type: 'boolean' },
  kubeconfig: { type: 'string' },
  name: { type: 'string', short: 'n' },
  nodes: { type: 'string' },
  quiet: { type: 'boolean', short: 'q' },
  retain: { type: 'boolean' },
  verbosity: { type: 'string', short: 'v' },
  version: { type: 'boolean' },
  wait: { type: 'string' },
} as const;

type FlagName = keyof typeof flagTypes;

const globalFlags = ['help', 'quiet', 'verbosity'] as const;

interface Usage {
  readonly operands?: string;
  readonly flags: readonly FlagName[];
}

const usages = {
  'create cluster': { flags: ['name', 'config', 'image', 'kubeconfig', 'wait', 'retain'] },
  'delete cluster': { flags: ['name', 'kubeconfig'] },
  'delete clusters': { operands: '[NAME...]', flags: ['all', 'kubeconfig'] },
  'export kubeconfig': { flags: ['name', 'kubeconfig', 'internal'] },
  'export logs': { operands: '[DIR]', flags: ['name'] },
  'get clusters': { flags: [] },
  'get kubeconfig': { flags: ['name', 'internal'] },
  'get nodes': { flags: ['name', 'all-clusters'] },
  'load docker-image': { operands: 'IMAGE...', flags: ['name', 'nodes'] },
  'load image-archive': { operands: 'FILE...', flags: ['name', 'nodes'] },
  version: { flags: [] },
} satisfies Record<string, Usage>;

type Verb = keyof typeof usages;

export interface KindArguments {
  /** `incomplete`: only the first word of a command. */
  readonly verb: Verb | 'help' | 'incomplete' | '--version';
  readonly operands: readonly string[];
  readonly flags: {
    readonly [Name in FlagName]?: (typeof flagTypes)[Name]['type'] extends 'string' ? string : boolean;
  };
}

/** Reads a command line as kind does. Throws `KindError`. */
export function parseKindArguments(args: readonly string[]): KindArguments {
  const words = parseArgs({ args: [...args], options: flagTypes, strict: false }).positionals;
  const verb = verbOf(words);
  const usage: Usage = verb === 'help' || verb === 'incomplete' ? { flags: ['version'] } : usages[verb];
  const flags = flagsOf(args, [...globalFlags, ...usage.flags]);
  const operands = words.slice(2);
  if (flags.help || flags.version) return { verb: flags.help ? 'help' : '--version', operands, flags };
  if (verb.includes(' ') && !usage.operands && operands.length > 0)
    throw new KindError(`unknown command "${operands[0]}" for "kind ${verb}"`);
  return { verb, operands, flags };
}

export function kindHelp(): string {
  const flagText = (name: FlagName) =>
    `[--${name}${flagTypes[name].type === 'string' ? ` ${name.toUpperCase()}` : ''}]`;
  const lines = Object.entries<Usage>(usages).map(([verb, { operands = [], flags }]) =>
    ['  kind', verb, operands, flags.map(flagText)].flat().join(' '),
  );
  return ['This kind creates Orrery clusters. "orrery kind" wrote it.', '', 'Usage:', ...lines].join('\n');
}

function verbOf([first = 'help', second]: readonly string[]): Verb | 'help' | 'incomplete' {
  if (first === 'help' || first === 'version') return first;
  if (first === 'build' || first === 'completion') throw new KindError(`Orrery does not support "kind ${first}"`);
  const group = (Object.keys(usages) as Verb[]).filter((verb) => verb.startsWith(`${first} `));
  if (group.length === 0) throw new KindError(`unknown command "${first}" for "kind"`);
  return group.find((verb) => verb === `${first} ${second}`) ?? 'incomplete';
}

function flagsOf(args: readonly string[], known: readonly FlagName[]): KindArguments['flags'] {
  const options = Object.fromEntries(known.map((name) => [name, flagTypes[name]]));
  const flags: Record<string, string | boolean> = {};
  for (const token of parseArgs({ args: [...args], options, strict: false, tokens: true }).tokens) {
    if (token.kind !== 'option') continue;
    const { rawName } = token;
    const isShort = !rawName.startsWith('--');
    const name = known.find((one) => one === token.name);
    if (name === undefined)
      throw new KindError(
        isShort ? `unknown shorthand flag: '${rawName[1]}' in ${rawName}` : `unknown flag: ${rawName}`,
      );
    const value = flagValue(name, isShort ? token.value?.replace(/^=/, '') : token.value);
    flags[name] = name === 'nodes' && flags.nodes ? `${flags.nodes},${value}` : value;
  }
  return flags;
}

function flagValue(name: FlagName, text: string | undefined): string | boolean {
  const invalid = (wanted: string) =>
    new KindError(`invalid argument "${text}" for "--${name}" flag: expected ${wanted}`);
  if (flagTypes[name].type === 'boolean') {
    if (text === undefined || /^(1|t|true)$/i.test(text)) return true;
    if (/^(0|f|false)$/i.test(text)) return false;
    throw invalid('true or false');
  }
  if (text === undefined) throw new KindError(`flag needs an argument: --${name}`);
  if (name === 'wait' && parseDuration(text) === undefined) throw invalid('a duration such as 60s');
  if (name === 'verbosity' && !/^-?\d+$/.test(text)) throw invalid('a number');
  return text;
}
