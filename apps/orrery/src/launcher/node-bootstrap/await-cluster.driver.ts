import { PROTOCOL_VERSION } from '@orrery/bus';
import type { UnitStatus } from '@orrery/cluster';
import { Backoff, type Host } from '@orrery/runtime';
import { serveAdmin } from '../../channels/admin/admin-socket.driver.ts';
import { pathOf } from '../../channels/admin/verb-requests.ts';
import { ownBuild } from '../../host/own-build.ts';
import { tellParent } from '../launcher-messages.ts';
import { UnavailableError } from './join-error.ts';

const retryBackoff = { initialMs: 250, maxMs: 2_000 };

/** Repeats `attempt` while it throws `UnavailableError`. Meanwhile the admin socket says why, and `orrery down` and signals call `exit`. */
export async function awaitCluster<T>(
  attempt: () => Promise<T>,
  adminSocket: string,
  { timers, random, logger }: Host,
  exit: () => Promise<void>,
): Promise<T> {
  let problem = 'none has responded yet';
  const stop = (): void => void exit();
  const admin = await serveAdmin(adminSocket, async (path) =>
    path === '/shutdown' ? void timers.after(0, stop) : respond(path, problem),
  );
  process.once('SIGTERM', stop).once('SIGINT', stop);
  try {
    for (const backoff = new Backoff(retryBackoff, random); ; await timers.sleep(backoff.next())) {
      try {
        return await attempt();
      } catch (error) {
        if (!(error instanceof UnavailableError)) throw error;
        if (error.message !== problem) logger.warn('waiting for an API server', { problem: error.message });
        problem = error.message;
        tellParent({ obstacles: [obstacleOf(problem)] });
      }
    }
  } finally {
    process.off('SIGTERM', stop).off('SIGINT', stop);
    await admin.stop();
  }
}

function obstacleOf(problem: string): string {
  return `an API server: ${problem}`;
}

function respond(path: string, problem: string): unknown {
  const message = `waiting for ${obstacleOf(problem)}`;
  switch (path) {
    case '/obstacles':
      return [obstacleOf(problem)];
    case '/status': {
      const unit = { service: 'load-balancer', instance: 'load-balancer', processId: process.pid, version: '' };
      return [{ ...unit, state: 'running', healthy: false, message }] satisfies UnitStatus[];
    }
    case '/protocol-version':
      return PROTOCOL_VERSION;
    case pathOf(['images', { kind: 'nodes' }]):
      return [];
    case pathOf(['mappings', {}]):
      return { mappings: [] };
    case '/build':
      return ownBuild;
    default:
      throw new Error(`this node is ${message}`);
  }
}
