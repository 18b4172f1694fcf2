import { type Command, deploymentFlag, type Flags, onRunningCluster } from '../../command-line/command.ts';

/** Where a command reads the past from, beside `--name` and `--data`. */
export const sourceFlags = {
  file: { value: 'RECORDING', about: 'read a saved recording instead of a cluster' },
} satisfies Flags;

export const readFlags = {
  ...sourceFlags,
  'encryption-provider-config': { value: 'FILE', about: "decrypt objects with this file (default: the cluster's)" },
} satisfies Flags;

export const diffFlags = {
  namespace: { short: 'n', value: 'NAMESPACE', about: 'only objects in this namespace' },
  kind: { value: 'KIND', about: 'only objects of this kind, as kubectl names it' },
  all: { about: 'include Leases and Events' },
  ...readFlags,
} satisfies Flags;

export const whyFlags = {
  namespace: {
    short: 'n',
    value: 'NAMESPACE',
    about: "the object's namespace (default: default), or the only one whose problems are listed",
  },
  suspects: { about: 'also list what may be wrong, such as a blocked port or a denied request' },
  'fail-on': { value: 'LIST', about: 'exit with 1 if there are any of these: problems, suspects' },
  at: { value: 'WHEN', default: 'now', about: 'explain the cluster as it was at this moment' },
  ...deploymentFlag,
  ...readFlags,
} satisfies Flags;

/** The commands that read the recorded past. */
export const historyCommands: readonly Command[] = [
  onRunningCluster({
    name: 'at',
    operands: ['WHEN', '[COMMAND...]'],
    summary: 'run a client against the cluster as it was at a revision, a time, or a duration ago',
    examples: [
      'orrery at 10m -- kubectl get pods',
      'orrery at 412 --file run.orrery -- kubectl describe deployment web',
      'orrery at 2026-01-01T12:00:00Z',
    ],
    flags: readFlags,
    inDocker: 'relay',
    run: async (call) => (await import('./at-command.driver.ts')).runAt(call),
  }),
  onRunningCluster({
    name: 'diff',
    operands: ['WHEN', '[WHEN]'],
    summary: 'print what changed between two moments, or since one',
    examples: ['orrery diff 10m', 'orrery diff 400 412 -n shop --kind deployment'],
    flags: diffFlags,
    inDocker: { inputs: ['encryption-provider-config'] },
    run: async (call) => (await import('./history-queries.driver.ts')).printDiff(call),
  }),
  onRunningCluster({
    name: 'why',
    operands: ['[KIND[/NAME]]', '[NAME]', '[FIELD]'],
    summary: "say what is wrong with an object and what led to its last write, or list the cluster's problems",
    examples: [
      'orrery why',
      'orrery why -n shop --fail-on problems,suspects',
      'orrery why pod web-5d9c7b6f4-x2x7q',
      'orrery why deploy/web spec.replicas -n shop --at 10m',
    ],
    flags: whyFlags,
    inDocker: { inputs: ['encryption-provider-config'] },
    run: async (call) => (await import('./why-command.ts')).printWhy(call),
  }),
  onRunningCluster({
    name: 'recording save',
    operands: ['FILE'],
    summary: "save a cluster's history as one file, with Secrets and environment variables masked",
    examples: ['orrery recording save run.orrery'],
    flags: { ...sourceFlags, 'keep-env': { about: 'save the values of environment variables' } },
    inDocker: { outputs: [0] },
    run: async (call) => (await import('./history-queries.driver.ts')).save(call, call.values['keep-env']),
  }),
];
