import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { killFamily, removeTreeSync } from '@orrery/runtime';
import { ExploreError } from '../scenario/scenario.ts';
import type { TrialOrder, TrialOutcome } from '../trial/trial-order.ts';
import type { WorkerRequest, WorkerResponse } from './worker-messages.ts';

/** The operator's home within a worker's directory. */
const homeIn = (directory: string) => join(directory, 'home');

/** Runs the parent's trials, one at a time, and exits with the parent. */
export async function serveTrials(directory: string): Promise<void> {
  const send = process.send?.bind(process);
  if (send === undefined) throw new ExploreError('only orrery explore starts this command');
  const exit = (): never => {
    cleanUpWorker(directory);
    process.exit();
  };
  for (const event of ['disconnect', 'SIGTERM', 'SIGINT', 'SIGHUP']) process.on(event, exit);
  const respond = (response: WorkerResponse) => send(response, (error: Error | null) => error && exit());
  const { install } = await import('../trial/install.ts');
  const { TrialCluster } = await import('../trial/trial-cluster.ts');
  let wasWaiting = false;
  const cluster = new TrialCluster(homeIn(directory), (isWaiting) => {
    if (isWaiting !== wasWaiting) respond({ isWaiting });
    wasWaiting = isWaiting;
  });
  const runRecorded = async (order: TrialOrder): Promise<TrialOutcome> => {
    const recording = join(directory, 'trial.orrery');
    const outcome = await cluster.run({ ...order, recording });
    return outcome.findings.length > 0 ? { ...outcome, recording: readFileSync(recording) } : outcome;
  };
  process.on('message', async (request: WorkerRequest) => {
    try {
      respond({
        result: await ('install' in request ? install(request.install, homeIn(directory)) : runRecorded(request.trial)),
      });
    } catch (error) {
      if (!(error instanceof ExploreError)) throw error;
      respond({ failure: { message: error.message, isPortConflict: error.isPortConflict } });
    }
  });
  respond({});
}

/** By the worker and by its parent, because either may be killed. */
export function cleanUpWorker(directory: string): void {
  killFamily(homeIn(directory));
  removeTreeSync(directory);
}
