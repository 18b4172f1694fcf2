import type { Flags } from '../../command-line/command.ts';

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
  ...readFlags,
} satisfies Flags;
