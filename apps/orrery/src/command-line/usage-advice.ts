import { didYouMean, isNear } from '@orrery/runtime';
import type { Command, Flags } from './command.ts';

const ownersNamedMax = 3;

/** Commands of kubectl, Helm, kind, minikube and Docker, and what to type instead. */
const habits: readonly (readonly [typed: RegExp, advice: string])[] = [
  [/^(start|(create cluster|cluster create)\b.*)$/, 'to start a cluster, run orrery up'],
  [/^(stop|delete|destroy|(delete cluster|cluster delete)\b.*)$/, 'to stop a cluster, run orrery down'],
  [/^restart$/, 'to restart a cluster, run orrery down and then orrery up'],
  [/^(ls|ps|get clusters|cluster list)$/, 'to list the clusters, run orrery list'],
  [
    /^(kubectl|get|apply|create|delete|describe|edit|exec|scale|rollout|port-forward)\b/,
    'for objects, use kubectl with the KUBECONFIG that orrery up prints',
  ],
  [/^(helm|install|uninstall)\b/, 'for charts, use helm with the KUBECONFIG that orrery up prints'],
];

/** The message for words that name no command. */
export function unknownCommand(words: readonly string[], commands: readonly Command[]): string {
  const [first = '', second] = words;
  const names = commands.filter(({ internal }) => !internal).map(({ name }) => name);
  const verbs = names.filter((name) => name.startsWith(`${first} `)).map((name) => name.split(' ')[1]);
  if (verbs.length > 0) {
    const choices = verbs.join(', ').replace(/, (?!.*,)/, ' or ');
    return `orrery ${first} needs ${choices}${second ? `, not "${second}"` : ''}; orrery help ${first} describes them`;
  }
  const groups = new Set(names.map((name) => name.replace(/ .*/, '')));
  const inGroups = names.filter((name) => name.endsWith(` ${first}`));
  const advice = habitAdvice(words) || didYouMean(first, inGroups.length > 0 ? inGroups : [...groups]);
  return `unknown command "${first}"; orrery help lists the commands${advice}`;
}

/** The end of a message about missing or surplus operands. */
export function operandAdvice({ name, examples }: Command, operands: readonly string[]): string {
  const usage = examples?.[0] ? `, as in: ${examples[0]}` : `; orrery help ${name} shows its usage`;
  return habitAdvice([name, ...operands]) || usage;
}

/** The end of a message about a flag that no command has. */
export function flagAdvice(typed: string, own: Flags): string {
  const names = Object.keys(own);
  const near = names.find((name) => isNear(typed, name)) ?? names.find((name) => typed.startsWith(`${name}-`));
  return near === undefined ? '' : `; did you mean --${near}?`;
}

/** The end of a message about a flag that only other commands have. */
export function foreignFlagAdvice(typed: string, { name, flags = {} }: Command, commands: readonly Command[]): string {
  if (`${typed}s` in flags) return `; did you mean --${typed}s?`;
  const owners = commands.filter((one) => !one.internal && typed in (one.flags ?? {})).map((one) => one.name);
  const named = owners.length > ownersNamedMax ? [...owners.slice(0, ownersNamedMax), 'others'] : owners;
  const origin = named.length > 0 ? `, which is an option of orrery ${new Intl.ListFormat('en-GB').format(named)}` : '';
  return `${origin}; leave it out, or see orrery ${name} --help`;
}

/** Names a long flag with one hyphen, as Go's tools take it, or with the dash that an editor makes of two. `-nodes` would be read as `-n odes`. */
export function dashProblem(args: readonly string[], own: Flags): string | undefined {
  for (const word of args) {
    if (word === '--') break;
    const [, dash, name = ''] = /^([-\u2013\u2014])([a-z][a-z-]+)(?:=|$)/.exec(word) ?? [];
    const isShort = dash === '-' && Object.values(own).some(({ short }) => short === name[0]);
    if (Object.hasOwn(own, name) && !isShort) return `"${dash}${name}" needs two hyphens; type --${name}`;
  }
  return undefined;
}

function habitAdvice(words: readonly string[]): string {
  const habit = habits.find(([typed]) => typed.test(words.join(' ')));
  return habit ? `; ${habit[1]}` : '';
}
