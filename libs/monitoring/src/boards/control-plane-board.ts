import { type Board, of, percentiles, quantile, rate } from './board.ts';

const all = of(undefined);
const api = of('apiserver');
const scheduler = of('scheduler');
const manager = of('controller-manager');

export const controlPlaneBoard: Board = {
  name: 'control-plane',
  title: 'Control plane',
  rows: {
    Instances: [
      {
        title: 'Up',
        type: 'stat',
        queries: {
          'API servers': `sum(up${api})`,
          schedulers: `sum(up${scheduler})`,
          'controller managers': `sum(up${manager})`,
        },
      },
      { title: 'Healthy', queries: { '{{orrery_service}}': `sum by (orrery_service) (orrery_service_healthy${all})` } },
      {
        title: 'Leaders',
        queries: { '{{instance}}': `max by (instance) (leader_election_master_status${all})` },
      },
    ],
    'API server': [
      {
        title: 'Requests by code',
        unit: 'ops',
        queries: { '{{code}}': rate(`apiserver_request_total${api}`, 'code') },
      },
      {
        title: 'Latency by verb, p99',
        unit: 's',
        queries: {
          '{{verb}}': quantile(
            0.99,
            `apiserver_request_duration_seconds_bucket${of('apiserver', 'verb!~"WATCH|CONNECT"')}`,
            'verb',
          ),
        },
      },
      {
        title: 'Requests in flight',
        queries: { '{{request_kind}}': `sum by (request_kind) (apiserver_current_inflight_requests${api})` },
      },
      {
        title: 'Busiest resources',
        unit: 'ops',
        queries: { '{{verb}} {{resource}}': `topk(10, ${rate(`apiserver_request_total${api}`, 'verb, resource')})` },
      },
      {
        title: 'Most numerous objects',
        queries: { '{{resource}}': `topk(10, max by (resource) (apiserver_storage_objects${api}))` },
      },
      {
        title: 'Requests by component',
        unit: 'ops',
        queries: { '{{orrery_service}}': rate(`rest_client_requests_total${all}`, 'orrery_service') },
      },
    ],
    Scheduler: [
      {
        title: 'Attempts',
        unit: 'ops',
        queries: { '{{result}}': rate(`scheduler_schedule_attempts_total${scheduler}`, 'result') },
      },
      {
        title: 'Attempt latency',
        unit: 's',
        queries: percentiles(`scheduler_scheduling_attempt_duration_seconds_bucket${scheduler}`),
      },
      { title: 'Pending pods', queries: { '{{queue}}': `max by (queue) (scheduler_pending_pods${scheduler})` } },
    ],
    Controllers: [
      { title: 'Deepest queues', queries: { '{{name}}': `topk(10, sum by (name) (workqueue_depth${manager}))` } },
      {
        title: 'Busiest queues',
        unit: 'ops',
        queries: { '{{name}}': `topk(10, ${rate(`workqueue_adds_total${manager}`, 'name')})` },
      },
      {
        title: 'Waiting and reconciling, p99',
        unit: 's',
        queries: {
          waiting: quantile(0.99, `workqueue_queue_duration_seconds_bucket${manager}`),
          reconciling: quantile(0.99, `workqueue_work_duration_seconds_bucket${manager}`),
        },
      },
    ],
    'Processes (services that share one show the same values)': [
      {
        title: 'CPU',
        unit: 'percentunit',
        queries: { '{{instance}}': `topk(15, ${rate(`process_cpu_seconds_total${all}`, 'instance')})` },
      },
      {
        title: 'Resident memory',
        unit: 'bytes',
        queries: { '{{instance}}': `topk(15, process_resident_memory_bytes${all})` },
      },
      {
        title: 'Uptime, youngest',
        unit: 's',
        queries: { '{{instance}}': `bottomk(15, time() - process_start_time_seconds${all})` },
      },
    ],
  },
};
