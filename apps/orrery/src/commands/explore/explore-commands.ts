import type { Command } from '../../command-line/command.ts';
import { internalCommand, onChosenCluster } from '../../command-line/command.ts';
import { exploreFlagGroups, exploreFlags } from './explore-flags.ts';
import { runcWorkerCommand } from './runc-worker-command.ts';

export const exploreCommands: readonly Command[] = [
  onChosenCluster({
    name: 'explore',
    operands: ['COMMAND', '[ARGUMENT...]'],
    summary: 'find bugs in an unmodified operator by injecting faults',
    examples: [
      'orrery explore -- bin/manager',
      'orrery explore --steps explore.yaml --junit report.xml -- bin/manager',
    ],
    flags: exploreFlags,
    flagGroups: exploreFlagGroups,
    refuses: ['anotherThanDefault', 'moreInput', 'stricterVerdict', 'outputFile', 'newCluster'],
    run: async (call) => (await import('./run-exploration.driver.ts')).runExploration(call),
  }),
  internalCommand({
    name: 'explore-worker',
    operands: ['DIR'],
    summary: 'run the trials of orrery explore',
    run: async ({ operands: [directory = ''] }) => (await import('@orrery/explore')).serveTrials(directory),
  }),
  runcWorkerCommand,
];
