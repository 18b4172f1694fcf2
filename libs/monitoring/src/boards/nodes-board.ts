import { type Board, of, percentiles, quantile, rate } from './board.ts';

const kubelet = of('kubelet');
const collector = of('log-collector');

export const nodesBoard: Board = {
  name: 'nodes',
  title: 'Nodes',
  rows: {
    Nodes: [
      {
        title: 'Running',
        type: 'stat',
        queries: {
          kubelets: `sum(max by (node) (up${kubelet}))`,
          pods: `sum(kubelet_running_pods${kubelet})`,
          containers: `sum(kubelet_running_containers${of('kubelet', 'container_state="running"')})`,
        },
      },
      {
        title: 'CPU, share of the node',
        unit: 'percentunit',
        queries: {
          '{{node}}': `topk(20, ${rate(`node_cpu_usage_seconds_total${kubelet}`, 'node')} / max by (node) (machine_cpu_cores${kubelet}))`,
        },
      },
      {
        title: 'Memory working set',
        unit: 'bytes',
        queries: { '{{node}}': `topk(20, node_memory_working_set_bytes${kubelet})` },
      },
    ],
    Pods: [
      { title: 'By node', queries: { '{{node}}': `topk(20, kubelet_running_pods${kubelet})` } },
      {
        title: 'Most CPU, in cores',
        queries: {
          '{{namespace}}/{{pod}}': `topk(10, ${rate(`pod_cpu_usage_seconds_total${kubelet}`, 'namespace, pod')})`,
        },
      },
      {
        title: 'Containers with the most memory',
        unit: 'bytes',
        queries: {
          '{{namespace}}/{{pod}} {{container}}': `topk(10, container_memory_working_set_bytes${of('kubelet', 'image!=""')})`,
        },
      },
    ],
    Kubelet: [
      { title: 'Pod start', unit: 's', queries: percentiles(`kubelet_pod_start_duration_seconds_bucket${kubelet}`) },
      {
        title: 'Pod sync, p99',
        unit: 's',
        queries: {
          '{{operation_type}}': quantile(
            0.99,
            `kubelet_pod_worker_duration_seconds_bucket${kubelet}`,
            'operation_type',
          ),
        },
      },
      {
        title: 'Starts',
        unit: 'ops',
        queries: {
          pods: rate(`kubelet_started_pods_total${kubelet}`, 'cluster'),
          'failed pods': rate(`kubelet_started_pods_errors_total${kubelet}`, 'cluster'),
          containers: rate(`kubelet_started_containers_total${kubelet}`, 'cluster'),
        },
      },
      {
        title: 'CRI calls',
        unit: 'ops',
        queries: { '{{operation_type}}': rate(`kubelet_runtime_operations_total${kubelet}`, 'operation_type') },
      },
      {
        title: 'CRI latency, p99',
        unit: 's',
        queries: {
          '{{operation_type}}': quantile(
            0.99,
            `kubelet_runtime_operations_duration_seconds_bucket${kubelet}`,
            'operation_type',
          ),
        },
      },
      { title: 'Volumes', queries: { '{{state}}': `sum by (state) (volume_manager_total_volumes${kubelet})` } },
    ],
    'Log collector': [
      {
        title: 'Records',
        unit: 'ops',
        queries: {
          read: rate(`orrery_log_collector_records_read_total${collector}`, 'cluster'),
          'sent to {{destination}}': rate(`orrery_log_collector_records_sent_total${collector}`, 'destination'),
          'dropped for {{destination}}': rate(`orrery_log_collector_records_dropped_total${collector}`, 'destination'),
        },
      },
      {
        title: 'Backlog in records',
        queries: { '{{destination}}': `sum by (destination) (orrery_log_collector_backlog_records${collector})` },
      },
      {
        title: 'Buffer',
        unit: 'bytes',
        queries: { '{{node}}': `topk(20, orrery_log_collector_buffer_bytes${collector})` },
      },
    ],
  },
};
