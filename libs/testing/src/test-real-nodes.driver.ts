import { type ClusterLayout, clusterLayout } from '@orrery/cluster';
import { HostVolumes } from '@orrery/kubelet/host-volumes';
import { type Disk, FileDisk, forEachBounded } from '@orrery/runtime';
import type { RealNodes } from './test-cluster-parts.ts';
import type { TestLauncher } from './test-launcher.ts';

/** Pods of one node that are removed at once. */
const removalsMax = 16;

/** The files and containers of a test cluster's real nodes. */
export class TestRealNodes {
  private readonly layout: ClusterLayout;

  constructor(
    private readonly nodes: RealNodes,
    private readonly launcher: TestLauncher,
  ) {
    this.layout = clusterLayout(nodes.root);
  }

  logsOf(node: string): Disk {
    return new FileDisk(this.layout.node(node).podLogs);
  }

  /** Kills the pods, stops all services, and deletes volumes and logs. Images stay for the next cluster. */
  async close(): Promise<void> {
    const names = this.launcher.plans.flatMap(({ service, instance }) => (service === 'kubelet' ? instance : []));
    await Promise.all(names.map((node) => this.removePods(node))).finally(() => this.launcher.stopAll());
    const files = new HostVolumes({ processes: this.nodes.processes });
    for (const { pods, podLogs } of names.map(this.layout.node))
      for (const directory of [pods, podLogs]) await files.remove(directory);
  }

  private async removePods(node: string): Promise<void> {
    const { launcher } = this;
    await launcher.stop(`kubelet-${node}`);
    if (!launcher.service(`container-runtime-${node}`)) return;
    const cri = await launcher.links.endpoint(node).connect();
    const { items } = await cri.listPodSandbox({ filter: undefined });
    await forEachBounded(items, removalsMax, async ({ id }) => {
      await cri.stopPodSandbox({ podSandboxId: id });
      await cri.removePodSandbox({ podSandboxId: id });
    });
    cri.close();
  }
}
