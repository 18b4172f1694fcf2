import { type Alert, constant, example, instanceOf, of, rising, slowerThan } from './alert.ts';

const apiserver = instanceOf('apiserver');
const scheduler = instanceOf('scheduler');

/** No instance of the service can be scraped. It waits for two evaluations at the default interval. */
function serviceDown(name: string, service: string, consequence: string): Alert {
  return {
    name,
    expr: `max by (cluster) (up${of(service)}) == 0`,
    for: '15s',
    severity: 'critical',
    summary: `No ${service} instance is up in {{ $labels.cluster }}.`,
    description: `${consequence} Check "orrery status" and "orrery logs ${service}".`,
    examples: [
      example('up', instanceOf(service), constant(0)),
      example('up', instanceOf(service, {}, 2), constant(0), constant(1)),
    ],
    firesWith: {},
  };
}

export const controlPlaneAlerts: readonly Alert[] = [
  serviceDown('OrreryAPIServerDown', 'apiserver', 'All API requests fail.'),
  serviceDown('OrrerySchedulerDown', 'scheduler', 'New pods stay Pending.'),
  serviceDown('OrreryControllerManagerDown', 'controller-manager', 'Workloads are not reconciled.'),
  {
    name: 'OrreryInstanceDown',
    expr: `max by (cluster, instance) (up${of(undefined)}) == 0`,
    for: '2m',
    severity: 'warning',
    summary: '{{ $labels.instance }} cannot be scraped.',
    description: 'It is stopped, frozen, or disconnected from the bus. Check "orrery status".',
    examples: [example('up', scheduler, constant(0), '1+0x18 0 0')],
    firesWith: { instance: 'scheduler-1' },
  },
  {
    name: 'OrreryInstanceUnhealthy',
    expr: `min by (cluster, instance) (orrery_service_healthy${of(undefined)}) == 0`,
    for: '2m',
    severity: 'warning',
    summary: '{{ $labels.instance }} fails a health check.',
    description: 'orrery_service_check_healthy names the check, and "orrery status" gives the reason.',
    examples: [example('orrery_service_healthy', scheduler, constant(0), constant(1))],
    firesWith: { instance: 'scheduler-1' },
  },
  {
    name: 'OrreryInstanceCrashLooping',
    expr: `max by (cluster, unit) (increase(orrery_launcher_restarts_total${of('launcher')}[10m])) > 3`,
    for: '1m',
    severity: 'warning',
    summary: '{{ $labels.unit }} has restarted more than 3 times in 10 minutes.',
    description: 'Check "orrery logs {{ $labels.unit }}".',
    examples: [
      example('orrery_launcher_restarts_total', instanceOf('launcher', { unit: 'dns-1' }), rising(1), constant(9)),
    ],
    firesWith: { unit: 'dns-1' },
  },
  {
    name: 'OrreryAPIErrorsHigh',
    expr: [
      `sum by (cluster) (rate(apiserver_request_total${of('apiserver', 'code=~"5.."')}[5m]))`,
      `sum by (cluster) (rate(apiserver_request_total${of('apiserver')}[5m])) > 0.05`,
    ].join(' / '),
    for: '5m',
    severity: 'critical',
    summary: 'More than 5 % of API requests fail with 5xx in {{ $labels.cluster }}.',
    description: 'Check storage, admission webhooks and aggregated APIs.',
    examples: [
      example('apiserver_request_total', { ...apiserver, code: '200' }, rising(100)),
      example('apiserver_request_total', { ...apiserver, code: '409' }, rising(50)),
      example('apiserver_request_total', { ...apiserver, code: '503' }, rising(10), rising(5)),
    ],
    firesWith: {},
  },
  {
    name: 'OrreryAPILatencyHigh',
    expr: `histogram_quantile(0.99, sum by (cluster, verb, le) (rate(apiserver_request_duration_seconds_bucket${of('apiserver', 'verb!~"LIST|WATCH|CONNECT"')}[5m]))) > 1`,
    for: '10m',
    severity: 'warning',
    summary: 'The p99 latency of {{ $labels.verb }} requests is above 1 s.',
    description: 'Check WAL fsync latency, admission webhooks and CPU.',
    examples: [
      ...slowerThan('apiserver_request_duration_seconds', { ...apiserver, verb: 'PUT' }, 1),
      ...slowerThan('apiserver_request_duration_seconds', { ...apiserver, verb: 'WATCH' }, 60),
    ],
    firesWith: { verb: 'PUT' },
  },
  {
    name: 'OrreryPodsUnschedulable',
    expr: `max by (cluster) (scheduler_pending_pods${of('scheduler', 'queue="unschedulable"')}) > 0`,
    for: '15m',
    severity: 'warning',
    summary: 'Pods have fitted no node for 15 minutes in {{ $labels.cluster }}.',
    description: 'Check "kubectl get events -A --field-selector reason=FailedScheduling".',
    examples: [
      example('scheduler_pending_pods', { ...scheduler, queue: 'unschedulable' }, constant(2), constant(0)),
      example('scheduler_pending_pods', { ...scheduler, queue: 'gated' }, constant(1)),
    ],
    firesWith: {},
  },
  {
    name: 'OrreryControllerBacklog',
    expr: `max by (cluster, name) (workqueue_depth${of('controller-manager')}) > 100`,
    for: '10m',
    severity: 'warning',
    summary: 'The work queue {{ $labels.name }} holds more than 100 keys.',
    description: 'The controller does not keep up. Check API latency and "orrery logs controller-manager".',
    examples: [
      example('workqueue_depth', instanceOf('controller-manager', { name: 'job' }), constant(101), constant(100)),
    ],
    firesWith: { name: 'job' },
  },
];
