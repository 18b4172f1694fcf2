import { UsageError } from '@orrery/cluster/basics';
import { type Command, internalCommand, onChosenCluster } from '../../command-line/command.ts';
import { exploreFlagGroups, exploreFlags, imageFlags } from './explore-flags.ts';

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
    run: async (call) => (await import('./run-exploration.driver.ts')).runExploration(call),
  }),
  internalCommand({
    name: 'explore-worker',
    operands: ['DIR'],
    summary: 'run the trials of orrery explore',
    run: async ({ operands: [directory = ''] }) => (await import('@orrery/explore')).serveTrials(directory),
  }),
  // Runs twice for each worker: on the host, and then in the namespaces that it has made there.
  internalCommand({
    name: 'explore-runc-worker',
    operands: ['NODES', 'DIR'],
    summary: 'run the trials of orrery explore with real containers',
    flags: { ...imageFlags, inside: { about: 'the namespaces exist' } },
    async run({ values, operands: [nodes, directory = ''] }) {
      if (process.send === undefined) throw new UsageError('only orrery explore starts this command');
      if (!values.inside) return (await import('./supervise-worker.driver.ts')).superviseWorker(directory);
      return (await import('./runc-worker.driver.ts')).serveRealTrials(directory, Number(nodes), values);
    },
  }),
];
