import type { Flags } from '../../command-line/command.ts';
import { timeoutFlag } from '../../command-line/option-values.ts';
import { clusterFlags, releaseFlags, sameConfigFlag } from '../../options/up-flags.ts';

export const settleFlags = {
  'quiet-period': { value: 'DURATION', about: 'for how long no client must have sent a request (default 500ms)' },
  timeout: { value: 'DURATION', about: 'fail after this time (default 1m)' },
} satisfies Flags;

export const operationFlags = {
  timeout: { value: 'DURATION', about: 'fail after this time without progress (default 2m)' },
} satisfies Flags;

export const advanceFlags = {
  'wait-for-jobs': {
    about: 'skip no time while a Job runs real processes; fail if one runs for longer than --timeout',
  },
  ...operationFlags,
} satisfies Flags;

export const saveFlags = {
  force: { about: 'replace a snapshot of that name' },
  volumes: { about: 'also save the files in the volumes of real containers' },
  ...operationFlags,
} satisfies Flags;

export const exportFlags = {
  images: { about: 'include the images of its pods and workloads, so that it starts without a registry' },
  decrypt: { about: 'write in plain text what the cluster encrypts, so that the file starts without its keys' },
  force: { about: 'replace a file of that name' },
} satisfies Flags;

export const forkFlags = {
  at: { value: 'WHEN', about: 'copy a past state: a revision, a duration ago or a time (default: now)' },
  snapshot: { value: 'NAME', about: 'copy a saved snapshot' },
  volumes: {
    about: 'a fork with real containers and the files in their volumes; needs a rootless cluster or --driver docker',
  },
  publish: clusterFlags.publish,
  'remove-with': { value: 'PID', about: 'stop and delete the fork when this process exits' },
  ...sameConfigFlag,
  author: { value: 'USER', about: "whom the fork's history names (default kubernetes-admin)" },
  ...timeoutFlag('15m'),
} satisfies Flags;

export const importFlags = {
  kubeconfig: { value: 'FILE', about: 'read a running cluster instead of files; nothing is written to it' },
  context: { value: 'NAME', about: 'the context in --kubeconfig (default: the current one)' },
  namespace: {
    short: 'n',
    value: 'NAMESPACE',
    about: "with --kubeconfig: only this one (default: all, or the context's if that is forbidden)",
  },
  'keep-secrets': { about: 'import the values of Secrets and of environment variables' },
  'keep-env': { about: 'import only the values of environment variables' },
  'keep-webhooks': { about: 'import webhooks and APIServices; those with a URL are called' },
  'run-strict': clusterFlags['run-strict'],
  ...releaseFlags,
  'kubernetes-version': { value: 'VERSION', about: "such as 1.33 or 1.38 (default: the nearest to the original's)" },
  ...timeoutFlag('15m'),
} satisfies Flags;
