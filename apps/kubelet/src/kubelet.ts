import { withSharedResults } from '@orrery/client';
import type { controlv1 } from '@orrery/proto';
import {
  type HealthCheck,
  type Manager,
  OrderRefusedError,
  type RestoreFollower,
  type SaveFollower,
} from '@orrery/service';
import { readNodePolicy } from './configuration/node-policy.ts';
import type { KubeletConfig } from './kubelet-config.ts';
import type { Machine } from './node/machine.ts';
import type { NodeCaches } from './node-caches.ts';
import { type NodeBase, startNodeParts } from './node-parts.ts';
import type { NodeServer } from './node-server.ts';
import { PodWorkers } from './pod-workers/pod-workers.ts';
import type { RestorePause } from './restore/restore-pause.ts';
import { runNode } from './run-node.ts';
import type { RuntimeConnection } from './runtime-connection.ts';

/** Starts a node, stage by stage. */
export class Kubelet implements HealthCheck, RestoreFollower, SaveFollower {
  readonly checkName = 'kubelet';
  /** Set when the node has started. */
  private restorePause: RestorePause | undefined;
  private workers: PodWorkers | undefined;

  constructor(
    private readonly config: KubeletConfig,
    private readonly manager: Manager,
    private readonly caches: NodeCaches,
    private readonly runtime: RuntimeConnection,
    private readonly server: NodeServer,
  ) {}

  /** Resolves when the node is registered and all its pods are looked after; rejects with `AbortedError` when it is stopped before. */
  async onApplicationBootstrap(): Promise<void> {
    const base = await this.connect();
    const parts = await startNodeParts(base);
    const workers = new PodWorkers(parts.context, base.pods, base.node.lister);
    this.restorePause = await runNode(base, parts, workers, await this.server.serve(base, parts.context, workers));
    this.workers = workers;
  }

  async pauseForSave(order: controlv1.PauseForSave): Promise<void> {
    if (this.workers === undefined) throw new OrderRefusedError('the kubelet has not started');
    await this.workers.pauseForSave(order);
  }

  async beginRestore(order: controlv1.BeginRestore): Promise<void> {
    await this.startedPause().begin(order);
  }

  async endRestore(order: controlv1.EndRestore): Promise<void> {
    await this.startedPause().end(order);
  }

  health(): string | undefined {
    const { informers, startup } = this.manager;
    const runs = this.restorePause !== undefined && !startup.signal.aborted;
    return this.runtime.problem ?? informers.problem ?? (runs ? undefined : 'the kubelet has not started');
  }

  private startedPause(): RestorePause {
    if (this.restorePause === undefined) throw new OrderRefusedError('the kubelet has not started');
    return this.restorePause;
  }

  /** Resolves when the cluster and the runtime have answered. */
  private async connect(): Promise<NodeBase> {
    const { config, caches, runtime } = this;
    const { cluster, informers, metrics, startup } = this.manager;
    const { host } = cluster;
    const api = withSharedResults(cluster.api);
    const policy = readNodePolicy(config.configuration);
    const cri = await runtime.open();
    const machine = config.machine ?? (await hostMachine(config));
    const [runtimeVersion, facts] = await Promise.all([runtime.version(cri), machine.facts(), startup.run(informers)]);
    return { ...caches, config, host, startup, policy, api, cri, metrics, machine, facts, runtimeVersion };
  }
}

async function hostMachine({ folder, cri }: KubeletConfig): Promise<Machine> {
  const { HostMachine } = await import('./node/host-machine.driver.ts');
  return new HostMachine(folder, cri.path);
}
