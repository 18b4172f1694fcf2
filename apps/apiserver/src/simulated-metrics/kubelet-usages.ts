import type { Node } from '@orrery/api';
import { type Usages, usagePagePath } from '@orrery/api/metrics';
import { isUnanswered } from '@orrery/bus';
import { encodeMessage, statusv1 } from '@orrery/proto';
import { forEachBounded, type Milliseconds } from '@orrery/runtime';
import type { ServiceContext } from '@orrery/service';

const nodesAtOnceMax = 64;
const timeoutMs: Milliseconds = 2_000;

/** Reads usage from kubelets over the bus. Nothing is cached, so a pause, an advance or a restore cannot make it stale. */
export class KubeletUsages {
  constructor(private readonly service: Pick<ServiceContext, 'bus' | 'subjects'>) {}

  /** By node name. A node that is unreachable or does not respond has no usages. */
  async of(nodes: readonly Node[]): Promise<Map<string, Usages>> {
    const found = new Map<string, Usages>();
    await forEachBounded(nodes.filter(isReachable), nodesAtOnceMax, async ({ metadata: { name } }) => {
      found.set(name, await this.read(name));
    });
    return found;
  }

  private async read(node: string): Promise<Usages> {
    const { bus, subjects } = this.service;
    const request = encodeMessage(statusv1.StatusRequest, { metricsPath: usagePagePath });
    try {
      const response = await bus.request(subjects.status('kubelet', node), request, { timeoutMs });
      return new Map(JSON.parse(statusv1.StatusResponse.decode(response).metrics ?? '[]'));
    } catch (error) {
      if (!isUnanswered(error)) throw error;
      return new Map();
    }
  }
}

function isReachable({ status }: Node): boolean {
  return !status.conditions?.some(({ type, status }) => type === 'Ready' && status === 'Unknown');
}
