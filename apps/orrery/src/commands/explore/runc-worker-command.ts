import { UsageError } from '@orrery/cluster/basics';
import { internalCommand } from '../../command-line/command.ts';
import { imageFlags } from './container-flags.ts';

/** Runs twice for each worker: on the host, and then in the namespaces that it has made there. */
export const runcWorkerCommand = internalCommand({
  name: 'explore-runc-worker',
  operands: ['NODES', 'DIR'],
  summary: 'run the trials of orrery explore with real containers',
  flags: { ...imageFlags, inside: { about: 'the namespaces exist' } },
  async run({ values, operands: [nodes, directory = ''] }) {
    if (process.send === undefined) throw new UsageError('only orrery explore starts this command');
    if (!values.inside) return (await import('./supervise-worker.driver.ts')).superviseWorker(directory);
    return (await import('./runc-worker.driver.ts')).serveRealTrials(directory, Number(nodes), values);
  },
});
