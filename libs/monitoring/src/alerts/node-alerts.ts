import { type Alert, constant, example, instanceOf, of, rising } from './alert.ts';

const kubelet = instanceOf('kubelet', { node: 'node-1' });
const claim = { ...kubelet, namespace: 'shop', persistentvolumeclaim: 'data' };
const shipping = instanceOf('log-collector', { node: 'node-1', destination: 'loki' });
const ofKubelet = of('kubelet');

export const nodeAlerts: readonly Alert[] = [
  {
    name: 'OrreryKubeletDown',
    expr: `max by (cluster, node) (up${ofKubelet}) == 0`,
    for: '1m',
    severity: 'critical',
    summary: 'The kubelet of {{ $labels.node }} is down.',
    description: 'The node becomes NotReady, and its pods are evicted. Check "orrery logs kubelet".',
    examples: [
      example('up', { ...kubelet, metrics_path: '/metrics' }, constant(0), constant(1)),
      example('up', { ...kubelet, metrics_path: '/metrics/cadvisor' }, constant(0)),
    ],
    firesWith: { node: 'node-1' },
  },
  {
    name: 'OrreryRuntimeErrorsHigh',
    expr: [
      `sum by (cluster, node) (rate(kubelet_runtime_operations_errors_total${ofKubelet}[5m]))`,
      `sum by (cluster, node) (rate(kubelet_runtime_operations_total${ofKubelet}[5m])) > 0.2`,
    ].join(' / '),
    for: '10m',
    severity: 'warning',
    summary: 'More than 20 % of CRI calls fail on {{ $labels.node }}.',
    description: 'Check the events of its pods, and "orrery logs container-runtime".',
    examples: [
      example('kubelet_runtime_operations_errors_total', kubelet, rising(30), rising(10)),
      example('kubelet_runtime_operations_total', kubelet, rising(100)),
    ],
    firesWith: { node: 'node-1' },
  },
  {
    name: 'OrreryNodeMemoryHigh',
    expr: [
      `max by (cluster, node) (node_memory_working_set_bytes${ofKubelet})`,
      `max by (cluster, node) (machine_memory_bytes${ofKubelet}) > 0.9`,
    ].join(' / '),
    for: '5m',
    severity: 'warning',
    summary: '{{ $labels.node }} uses more than 90 % of its memory.',
    description: 'The kubelet evicts pods when memory runs out. Check "kubectl top pods -A".',
    examples: [
      example('node_memory_working_set_bytes', kubelet, constant(91), constant(89)),
      example('machine_memory_bytes', kubelet, constant(100)),
    ],
    firesWith: { node: 'node-1' },
  },
  {
    name: 'OrreryVolumeAlmostFull',
    expr: `min by (cluster, namespace, persistentvolumeclaim) (kubelet_volume_stats_available_bytes${ofKubelet} / kubelet_volume_stats_capacity_bytes${ofKubelet}) < 0.1`,
    for: '5m',
    severity: 'warning',
    summary: 'The PVC {{ $labels.namespace }}/{{ $labels.persistentvolumeclaim }} has less than 10 % free.',
    description: 'Expand it, or delete data.',
    examples: [
      example('kubelet_volume_stats_available_bytes', claim, constant(9), constant(11)),
      example('kubelet_volume_stats_capacity_bytes', claim, constant(100)),
    ],
    firesWith: { namespace: 'shop', persistentvolumeclaim: 'data' },
  },
  {
    name: 'OrreryLogsDropped',
    expr: `sum by (cluster, node, destination) (increase(orrery_log_collector_records_dropped_total${of('log-collector')}[10m])) > 0`,
    for: '1m',
    severity: 'warning',
    summary: 'Log records of {{ $labels.node }} for {{ $labels.destination }} were dropped.',
    description: 'The destination rejected them, or the buffer was full. Check "orrery logs log-collector".',
    examples: [example('orrery_log_collector_records_dropped_total', shipping, '0+0x15 7+0x4', constant(7))],
    firesWith: { node: 'node-1', destination: 'loki' },
  },
];
