import { namespaceModes } from '@orrery/cri';
import type * as cri from '@orrery/proto/cri';
import { containerMatches, sandboxMatches } from './filters.ts';
import { type PodUsage, podMetrics } from './pod-metrics.ts';
import type { ContainerRecord, SandboxRecord } from './records.ts';
import { nowNanoseconds, type RuntimeContext } from './runtime-context.ts';
import { toContainerStats, toSandboxStats } from './status-messages.ts';

/** What containers and pods use now. */
export class StatsOperations {
  constructor(private readonly context: RuntimeContext) {}

  async container({ containerId }: cri.ContainerStatsRequest): Promise<cri.ContainerStatsResponse> {
    return { stats: await this.statsOf(this.context.records.container(containerId)) };
  }

  async listContainers({ filter }: cri.ListContainerStatsRequest): Promise<cri.ListContainerStatsResponse> {
    const matching = this.running().filter((container) => containerMatches(container, filter));
    return { stats: await Promise.all(matching.map((container) => this.statsOf(container))) };
  }

  async sandbox({ podSandboxId }: cri.PodSandboxStatsRequest): Promise<cri.PodSandboxStatsResponse> {
    const sandbox = this.context.records.sandbox(podSandboxId);
    return {
      stats: await this.podStats(
        sandbox,
        this.running().filter(({ sandboxId }) => sandboxId === sandbox.id),
      ),
    };
  }

  async listSandboxes({ filter }: cri.ListPodSandboxStatsRequest): Promise<cri.ListPodSandboxStatsResponse> {
    const stats = this.readyPods(filter).map(([sandbox, running]) => this.podStats(sandbox, running));
    return { stats: await Promise.all(stats) };
  }

  async listMetrics(): Promise<cri.ListPodSandboxMetricsResponse> {
    const metrics = this.readyPods(undefined).map(async ([sandbox, running]) =>
      podMetrics(sandbox, await this.podUsage(sandbox, running)),
    );
    return { podMetrics: await Promise.all(metrics) };
  }

  /** Each with its running containers. */
  private readyPods(filter: cri.ListPodSandboxStatsRequest['filter']): [SandboxRecord, ContainerRecord[]][] {
    const matching = [...this.context.records.sandboxes.values()].filter(
      (sandbox) => sandbox.phase === 'ready' && sandboxMatches(sandbox, filter && { ...filter, state: undefined }),
    );
    const bySandbox = Map.groupBy(this.running(), ({ sandboxId }) => sandboxId);
    return matching.map((sandbox) => [sandbox, bySandbox.get(sandbox.id) ?? []]);
  }

  private async podStats(sandbox: SandboxRecord, running: readonly ContainerRecord[]): Promise<cri.PodSandboxStats> {
    const { driver, host } = this.context;
    const { containers, interfaces } = await this.podUsage(sandbox, running);
    return toSandboxStats(sandbox, containers, interfaces, nowNanoseconds(host), driver.images.folder);
  }

  private async podUsage(sandbox: SandboxRecord, running: readonly ContainerRecord[]): Promise<PodUsage> {
    const { driver } = this.context;
    const containers = await Promise.all(
      running.map(async (container) => ({ container, usage: await driver.containerUsage(container) })),
    );
    const network = sandbox.config.linux?.securityContext?.namespaceOptions?.network ?? namespaceModes.pod;
    const [first] = running;
    const interfaces = first && network !== namespaceModes.node ? await driver.networkUsage(first) : [];
    return { containers, interfaces };
  }

  private async statsOf(container: ContainerRecord): Promise<cri.ContainerStats> {
    const { driver, host } = this.context;
    return toContainerStats(
      container,
      await driver.containerUsage(container),
      nowNanoseconds(host),
      driver.images.folder,
    );
  }

  private running(): ContainerRecord[] {
    return [...this.context.records.containers.values()].filter(({ lifecycle }) => lifecycle.phase === 'running');
  }
}
