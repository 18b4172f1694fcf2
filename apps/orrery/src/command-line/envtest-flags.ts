import type { Flags } from './command.ts';
import { clusterFlags } from './up-flags.ts';

export const envtestFlags = {
  nodes: { value: 'N', default: '1', about: 'simulated nodes; 0: no scheduler either, pods stay Pending' },
  controllers: clusterFlags.controllers,
} satisfies Flags;
