import type { Flags } from '../../command-line/command.ts';
import { localBinaryFlags } from '../../options/local-binary-flags.ts';
import { clusterFlags, releaseFlags } from '../../options/up-flags.ts';

export const envtestFlags = {
  preset: {
    value: 'bare|cleanup|full',
    about: [
      'bare: only the API server, as in envtest',
      'cleanup: also garbage collection, namespace deletion and service accounts',
      'full: all controllers, a node, volumes and the other add-ons of orrery up',
      '(default: full)',
    ].join('\n'),
  },
  nodes: { value: 'N', about: 'simulated nodes; 0: no scheduler either (default 1; bare and cleanup have none)' },
  controllers: { value: 'LIST', about: 'NAME adds a controller to the preset, -NAME removes one, * adds all' },
  'run-strict': clusterFlags['run-strict'],
  ...releaseFlags,
} satisfies Flags;

export const envtestCommandFlags = { ...envtestFlags, ...localBinaryFlags } satisfies Flags;

export const asKubeApiServerFlags = {
  ...envtestFlags,
  'mappings-from': { value: 'DIR', about: 'where orrery envtest has stored its --run flags' },
} satisfies Flags;
