import type { statusv1 } from '@orrery/proto';
import type { FaultSeams } from '../faults/fault-seams.ts';
import { MetricsRegistry } from '../metrics/metrics-registry.ts';
import { registerProcessMetrics } from '../metrics/process-metrics.driver.ts';
import { registerStatusMetrics } from '../metrics/status-metrics.ts';
import type { HealthCheck, MetricsPages, Replica } from '../service.ts';
import { hasMember, isLeader } from './providers-of.ts';

/** What an instance is, beside how it is doing. */
export type InstanceFacts = Pick<
  statusv1.StatusResponse,
  'service' | 'instance' | 'version' | 'build' | 'processId' | 'startedAtMs' | 'ownProcess'
>;

const hasMetricsPages = hasMember<MetricsPages>('readMetricsPage');
const hasSymptoms = hasMember<{ readSymptoms(): statusv1.Symptom[] }>('readSymptoms');
const isReplica = hasMember<Replica>('appliedRevision');

/** How an instance is doing, by its health checks: any provider with `checkName` and `health()`. */
export class InstanceStatus {
  /** All health checks may pass while the instance still starts. */
  starting = true;

  constructor(
    private readonly facts: InstanceFacts,
    private readonly providers: () => readonly object[],
    private readonly seams: Pick<FaultSeams, 'plain' | 'context' | 'symptoms' | 'traffic' | 'hooks' | 'metrics'>,
  ) {
    seams.metrics.defer(() => {
      registerStatusMetrics(seams.metrics, () => this.read());
      registerProcessMetrics(seams.metrics);
    });
  }

  read(): statusv1.StatusResponse {
    const providers = this.providers();
    const checks = providers.filter(isHealthCheck).map((part) => {
      const problem = part.health();
      if (problem === undefined) return { name: part.checkName, healthy: true, message: '' };
      return { name: part.checkName, healthy: false, message: problem, reason: part.healthReason };
    });
    const { starting, seams } = this;
    const progress = {
      leader: providers.find(isLeader)?.isLeader,
      revision: providers.find(isReplica)?.appliedRevision,
      consumedRevision: seams.plain.bus.consumedPosition?.(),
      traffic: seams.traffic.read(),
      faulted: seams.hooks !== undefined,
      nowMs: Math.max(0, Math.round(seams.context.host.clock.now())),
      symptoms: [
        ...(seams.symptoms?.read() ?? []),
        ...providers.filter(hasSymptoms).flatMap((one) => one.readSymptoms()),
      ],
    };
    const healthy = !starting && checks.every((check) => check.healthy);
    return { ...this.facts, ...progress, starting, healthy, checks };
  }

  /** In the Prometheus text format. */
  metrics(): string {
    const registries = this.providers().flatMap((part) =>
      'metrics' in part && part.metrics instanceof MetricsRegistry ? [part.metrics] : [],
    );
    return [...new Set([this.seams.metrics, ...registries])].map((registry) => registry.text()).join('');
  }

  /** What a scrape of `path` returns; `undefined` if there is no such page. */
  async metricsPage(path: string): Promise<string | undefined> {
    const own = await this.providers().find(hasMetricsPages)?.readMetricsPage(path);
    return own ?? (path === '/metrics' ? this.metrics() : undefined);
  }
}

function isHealthCheck(candidate: object): candidate is HealthCheck {
  return 'checkName' in candidate && 'health' in candidate && typeof candidate.health === 'function';
}
