import type { Logger } from '@orrery/runtime';
import type { MachineFacts } from '../node/machine.ts';
import { cadvisorMetrics } from './cadvisor-metrics.ts';
import type { NodeUsage, SystemContainerUsage } from './node-usage.ts';
import type { ProbeMetrics } from './probe-metrics.ts';
import { resourceMetrics } from './resource-metrics.ts';
import { runtimeMetrics } from './runtime-metrics.ts';
import { UsageReader, type UsageSource } from './usage-reader.ts';

/** What the node tells of its pods' resources and probes, in the shapes that programs around Kubernetes read. */
export class NodeStats {
  private readonly reader: UsageReader;

  constructor(
    readonly source: UsageSource & {
      readonly facts: MachineFacts;
      readonly logger: Logger;
      readonly lacksCgroups?: boolean;
    },
    private readonly probeMetrics: ProbeMetrics,
  ) {
    this.reader = new UsageReader(source);
  }

  usage(): Promise<NodeUsage> {
    return this.reader.read();
  }

  systemContainers(usage: NodeUsage): Promise<SystemContainerUsage[]> {
    return this.reader.systemContainers(usage);
  }

  /** Says so itself where the runtime does not answer. */
  async resources(): Promise<string> {
    const usage = await this.reader
      .read()
      .catch(
        (error: unknown) => void this.source.logger.warn('the resource usage of pods could not be read', { error }),
      );
    // Zeros would pass for measurements.
    return resourceMetrics(usage && this.source.lacksCgroups ? { ...usage, pods: [] } : usage);
  }

  async cadvisor(): Promise<string> {
    const { facts, memoryCapacity, cri } = this.source;
    const [usage, more] = await Promise.all([this.reader.read(), runtimeMetrics(cri)]);
    return cadvisorMetrics(usage, more, facts, memoryCapacity);
  }

  probes(): string {
    return this.probeMetrics.text();
  }
}
