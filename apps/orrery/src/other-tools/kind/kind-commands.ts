import { type Command, internalCommand, standalone } from '../../command-line/command.ts';
import { kindFlags, scriptFlags } from './kind-flags.ts';

export const kindCommands: readonly Command[] = [
  standalone({
    name: 'kind',
    operands: ['DIR'],
    summary: 'write a kind executable that creates Orrery clusters, and print its directory',
    examples: [
      'PATH=$(orrery kind bin/orrery --run controller:latest=bin/manager):$PATH make test-e2e',
      'PATH=$(orrery kind bin/orrery --driver docker):$PATH make test-e2e',
    ],
    flags: kindFlags,
    flagGroups: {
      'Common options': [
        'run',
        'run-env',
        'run-mode',
        'run-strict',
        'kubernetes-version',
        'driver',
        'driver-image',
        'driver-capabilities',
      ],
    },
    run: async (call) => (await import('./write-kind.driver.ts')).writeKind(call),
  }),
  internalCommand({
    name: 'as-kind',
    operands: ['DIR', '[WORD...]'],
    summary: 'be kind, with the image mappings that are stored in DIR',
    flags: scriptFlags,
    run: async (call) => (await import('./as-kind.driver.ts')).asKind(call),
  }),
];
