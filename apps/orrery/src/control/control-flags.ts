import { releaseFlags } from '../cluster-options/release-flags.ts';
import type { Flags } from '../command-line/command.ts';

export const settleFlags = {
  'quiet-period': { value: 'DURATION', about: 'for how long no client must have sent a request (default 500ms)' },
  timeout: { value: 'DURATION', about: 'fail after this time (default 1m)' },
} satisfies Flags;

export const saveFlags = { force: { about: 'replace a snapshot of that name' } } satisfies Flags;

export const forkFlags = {
  at: { value: 'WHEN', about: 'copy a past state: a revision, a duration ago or a time (default: now)' },
  snapshot: { value: 'NAME', about: 'copy a saved snapshot' },
} satisfies Flags;

export const importFlags = {
  kubeconfig: { value: 'FILE', about: 'read a running cluster instead of files; nothing is written to it' },
  context: { value: 'NAME', about: 'the context in --kubeconfig (default: the current one)' },
  partial: { about: 'skip unknown and invalid objects, drop references to missing owners, add missing nodes' },
  'keep-secrets': { about: 'import the values of Secrets' },
  'keep-webhooks': { about: 'import webhooks and APIServices; those with a URL are called' },
  ...releaseFlags,
} satisfies Flags;
