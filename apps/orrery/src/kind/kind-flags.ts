import { clusterFlags } from '../cluster-options/up-flags.ts';
import type { Flags } from '../command-line/command.ts';
import { localBinaryFlags } from '../local-binaries/local-binary-flags.ts';

/** The flags of `up` that the executable applies to each cluster. Nodes and ports come from kind's config. */
export const scriptFlags = {
  'kubernetes-version': { value: 'VERSION', about: 'overrides the version of the node image' },
  bus: clusterFlags.bus,
  containers: clusterFlags.containers,
  'simulated-backends': clusterFlags['simulated-backends'],
  'run-strict': clusterFlags['run-strict'],
  'control-api': clusterFlags['control-api'],
  controllers: clusterFlags.controllers,
  without: clusterFlags.without,
  'enable-admission-plugins': clusterFlags['enable-admission-plugins'],
  'disable-admission-plugins': clusterFlags['disable-admission-plugins'],
  'audit-policy': clusterFlags['audit-policy'],
  'kubelet-config': clusterFlags['kubelet-config'],
  'scheduler-config': clusterFlags['scheduler-config'],
} satisfies Flags;

export const kindFlags = { ...localBinaryFlags, ...scriptFlags } satisfies Flags;
