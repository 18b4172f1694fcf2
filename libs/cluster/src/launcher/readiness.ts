import { Node, type NodeCondition } from '@orrery/api/objects';
import { clusterSource, createInformers } from '@orrery/client';
import { type Host, type Milliseconds, parseTime } from '@orrery/runtime';
import type { UnitStatus } from '@orrery/service';
import type { ClusterLauncher } from './cluster-launcher.ts';

/** Between two looks at services that are not healthy yet. */
const lookInterval: Milliseconds = 50;

/** The nodes of the plan, and since when this launcher runs: what a node said before that is the word of its former life. */
export interface AwaitedNodes {
  readonly nodes: readonly string[];
  readonly startedAt: Milliseconds;
  /** Path of a kubeconfig, where the API is not on the launcher's bus. */
  readonly kubeconfig?: string;
}

/** Whether a cluster can do its work: every service is healthy, which includes that its caches are filled, and every node is Ready. */
export class Readiness {
  private readonly unreadyNodes: Set<string>;

  constructor(
    private readonly launcher: Pick<ClusterLauncher, 'bus' | 'subjects' | 'status'>,
    private readonly host: Host,
    private readonly awaited: AwaitedNodes,
  ) {
    this.unreadyNodes = new Set(awaited.nodes);
  }

  /** What keeps the cluster from being ready, one line a thing; empty when it is. */
  async obstacles(): Promise<string[]> {
    const units = await this.launcher.status();
    const unhealthy = units.filter(({ healthy }) => !healthy);
    // The others wait for these.
    const running = unhealthy.filter(({ state }) => state !== 'stopped');
    if (unhealthy.length > 0) return (running.length > 0 ? running : unhealthy).map(obstacleOf);
    return [...this.unreadyNodes].map((node) => `${node}: the node is not Ready`);
  }

  /** Resolves when nothing is in the way any more. The services must have been launched. */
  async reached(): Promise<void> {
    await this.nodesReady();
    while ((await this.obstacles()).length > 0) await this.host.timers.sleep(lookInterval);
  }

  private async nodesReady(): Promise<void> {
    if (this.unreadyNodes.size === 0) return;
    const { bus, subjects } = this.launcher;
    const { host, awaited } = this;
    const source = clusterSource({ bus, subjects, host }, 'system:admin', awaited.kubeconfig);
    const informers = createInformers({ ...source, sharesObjects: true });
    const informer = informers.for(Node);
    const allReady = new Promise<void>((resolve) => {
      informer.onChange(({ current }) => {
        if (!current?.status.conditions?.some((condition) => isReadySince(condition, awaited.startedAt))) return;
        this.unreadyNodes.delete(current.metadata.name);
        if (this.unreadyNodes.size === 0) resolve();
      });
    });
    await informers.start();
    await allReady;
    await informers.stop();
    source.close();
  }
}

function obstacleOf({ instance, state, message }: UnitStatus): string {
  return `${instance}: ${message || (state === 'running' ? 'not healthy' : 'not running')}`;
}

/** Conditions tell whole seconds. */
function isReadySince({ type, status, lastHeartbeatTime = '' }: NodeCondition, since: Milliseconds): boolean {
  return type === 'Ready' && status === 'True' && (parseTime(lastHeartbeatTime) ?? 0) >= since - 1000;
}
