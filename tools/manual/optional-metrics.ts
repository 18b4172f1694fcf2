import type { Pod } from '@orrery/api/objects';
import { ControllerMetrics } from '@orrery/controller';
import { virtualHost } from '@orrery/runtime';
import { clientMetrics, Durations, healthMetrics, type MetricsRegistry, registerLeaderMetrics } from '@orrery/service';
import { TransformationMetrics } from '../../apps/apiserver/src/encryption/transformation-metrics.ts';
import { ReloadMetrics } from '../../apps/apiserver/src/metrics/reload-metrics.ts';
import { DashboardServer } from '../../apps/dashboard/src/dashboard-server.driver.ts';
import { ForwardMetrics } from '../../apps/dns/src/metrics/forward-metrics.ts';
import { QueryMetrics } from '../../apps/dns/src/metrics/query-metrics.ts';
import { ProxyStatus } from '../../apps/kube-proxy/src/health-checks/proxy-status.ts';
import { ChangeMetrics } from '../../apps/kube-proxy/src/proxier/change-metrics.ts';
import { PodCounters } from '../../apps/kubelet/src/stats/pod-counters.ts';
import { measuredScrapes } from '../../apps/metrics-server/src/usage/measured-scrapes.ts';
import { registerEventMetrics } from '../../apps/orrery/src/launcher/scrapes/event-metrics.ts';
import { natsMetrics } from '../../apps/orrery/src/launcher/scrapes/nats-metrics.ts';
import { targetsOf } from '../../apps/orrery/src/launcher/scrapes/scrape-targets.ts';
import { syncDurations } from '../../apps/pod-network/src/sync-durations.ts';
import { measuredController } from '../../apps/volume-provisioner/src/driver/measured-controller.ts';
import { ExperimentMetrics } from '../../libs/service/src/faults/experiment-metrics.ts';
import { registerFaultMetrics } from '../../libs/service/src/faults/fault-metrics.ts';
import { SpanExporter } from '../../libs/service/src/tracing/span-exporter.ts';

/** Stands for the name of a service. */
export const everyService = 'Every service';

interface OptionalPart {
  readonly services: readonly string[];
  /** Default `/metrics`. */
  readonly path?: string;
  /** Absent if these services always have the part. */
  readonly when?: string;
  register(registry: MetricsRegistry): unknown;
}

const host = virtualHost({ seed: 'metrics' });
const { clock } = host;
/** For what a part needs only to do its work. */
const unused = undefined as never;

/** The parts whose metrics a new test cluster does not have, because they need real containers, an option or an event. */
export const optionalParts: readonly OptionalPart[] = [
  {
    services: [everyService],
    when: 'with tracing',
    register: (registry) => new SpanExporter(unused, {}, host, registry),
  },
  {
    services: [everyService],
    when: 'after the first chaos command',
    register: (registry) => registerFaultMetrics(registry, unused),
  },
  {
    services: ['apiserver'],
    when: 'after the first experiment',
    register: (registry) => new ExperimentMetrics(registry, clock),
  },
  {
    services: ['apiserver'],
    when: 'with `--encryption-provider-config`',
    register: (registry) => [
      new TransformationMetrics(registry, clock),
      new ReloadMetrics(registry, 'encryption', clock),
    ],
  },
  {
    services: ['apiserver'],
    when: 'with `--authorization-config`',
    register: (registry) => new ReloadMetrics(registry, 'authorization', clock),
  },
  { services: ['apiserver', 'controller-manager', 'scheduler'], path: '/metrics/slis', register: healthMetrics },
  {
    services: ['cloud-controller-manager', 'ingress-controller'],
    when: 'with leader election',
    register: (registry) => registerLeaderMetrics(registry, '', unused),
  },
  {
    services: ['dns', 'kube-proxy', 'metrics-server', 'pod-network'],
    register: (registry) => clientMetrics(registry, clock),
  },
  {
    services: ['dns'],
    register: (registry) => [new QueryMetrics(registry, clock), new ForwardMetrics(registry, clock)],
  },
  { services: ['kube-proxy'], register: (registry) => new ProxyStatus('iptables', clock, registry) },
  {
    services: ['kube-proxy'],
    when: 'unless its mode is `none`',
    register: (registry) => new ChangeMetrics(registry, clock, []),
  },
  { services: ['metrics-server'], register: (registry) => measuredScrapes(unused, registry, clock) },
  { services: ['pod-network'], register: (registry) => new Durations(registry, clock, syncDurations) },
  { services: ['dashboard'], register: (registry) => new DashboardServer(unused).measureIn(registry) },
  {
    services: ['volume-provisioner'],
    when: 'once a PVC uses one of its classes',
    register: (registry) => [measuredController(unused, registry, clock), new ControllerMetrics(registry)],
  },
  { services: ['kubelet'], when: 'after the first such event', register: countEachPodEvent },
  {
    services: ['launcher'],
    when: 'with [event streams](../guides/events.md)',
    register: (registry) => registerEventMetrics(registry, { streams: [], consumers: [], unreadable: [] }),
  },
];

/** The targets that are no services, and build a registry for each scrape. */
export const otherTargets: Readonly<Record<string, () => unknown>> = {
  launcher() {
    const withoutUnits = { allUnits: [], allPlans: [], streams: [], status: async () => [] };
    return targetsOf(withoutUnits as never, host)[0]?.read('/metrics', new AbortController().signal);
  },
  nats() {
    const state = { messages: 0, bytes: 0, first_seq: 0, last_seq: 0, consumer_count: 0 };
    const delivered = { consumer_seq: 0, stream_seq: 0 };
    const consumer = { name: '', delivered, num_pending: 0, num_ack_pending: 0, num_redelivered: 0 };
    const account = { name: '', stream_detail: [{ name: '', state, consumer_detail: [consumer] }] };
    return natsMetrics({ FIELD: 0 }, { config: { max_memory: 0, max_storage: 0 }, account_details: [account] });
  },
};

function countEachPodEvent(registry: MetricsRegistry): void {
  const counters = new PodCounters(registry);
  const pod = { spec: { hostUsers: false, containers: [] } } as unknown as Pod;
  const ended = {
    name: '',
    image: '',
    imageID: '',
    ready: false,
    restartCount: 0,
    state: { terminated: { exitCode: 1 } },
  };
  counters.sandboxStarted(pod, true);
  counters.containerStarted(pod, '', 'Error');
  counters.statusChanged({}, { containerStatuses: [ended] });
  counters.podEvicted('');
}
