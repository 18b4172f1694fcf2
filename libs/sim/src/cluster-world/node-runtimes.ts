import type { InProcessLinks } from '@orrery/cluster';
import { type Cri, CriError } from '@orrery/cri';
import { ContainerState, PodSandboxState } from '@orrery/proto/cri';

/** A ready pod sandbox, as its node's container runtime reports it. */
export interface Sandbox {
  readonly node: string;
  readonly uid: string;
  /** `namespace/name`. */
  readonly pod: string;
  readonly ip: string;
  readonly labels: Readonly<Record<string, string>>;
  /** The names of its running containers. */
  readonly running: readonly string[];
}

/** Reads what really runs on the nodes, through CRI. No time passes, and no fault is in the way. */
export class NodeRuntimes {
  private readonly connections = new Map<string, Cri>();
  /** By sandbox ID. */
  private readonly ips = new Map<string, string>();

  constructor(
    private readonly links: InProcessLinks,
    private readonly nodes: readonly string[],
  ) {}

  async sandboxes(): Promise<Sandbox[]> {
    return (await Promise.all(this.nodes.map((node) => this.sandboxesOn(node).catch(noneIfDown)))).flat();
  }

  private async sandboxesOn(node: string): Promise<Sandbox[]> {
    const cri = this.connections.get(node) ?? (await this.links.endpoint(node).connect());
    this.connections.set(node, cri);
    const all = { filter: undefined };
    const [{ items }, { containers }] = await Promise.all([cri.listPodSandbox(all), cri.listContainers(all)]);
    const running = containers.filter(({ state }) => state === ContainerState.CONTAINER_RUNNING);
    const sandboxes: Sandbox[] = [];
    for (const { id, metadata, labels, state } of items) {
      if (state !== PodSandboxState.SANDBOX_READY || metadata === undefined) continue;
      sandboxes.push({
        node,
        uid: metadata.uid,
        pod: `${metadata.namespace}/${metadata.name}`,
        ip: this.ips.get(id) ?? (await this.readIp(cri, id)),
        labels,
        running: running.filter(({ podSandboxId }) => podSandboxId === id).map((one) => one.metadata?.name ?? ''),
      });
    }
    return sandboxes;
  }

  private async readIp(cri: Cri, podSandboxId: string): Promise<string> {
    const { status } = await cri.podSandboxStatus({ podSandboxId, verbose: false });
    const ip = status?.network?.ip ?? '';
    if (ip !== '') this.ips.set(podSandboxId, ip);
    return ip;
  }
}

/** Simulated containers die with their runtime. */
function noneIfDown(error: unknown): Sandbox[] {
  if (error instanceof CriError && error.code === 'unavailable') return [];
  throw error;
}
