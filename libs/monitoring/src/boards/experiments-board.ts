import { type Board, of, quantile, rate } from './board.ts';

const all = of(undefined);
const api = of('apiserver');
const needs = 'an experiment with a fault';

export const experimentsBoard: Board = {
  name: 'experiments',
  title: 'Experiments',
  rows: {
    Experiments: [
      {
        title: 'Runs',
        type: 'stat',
        needs,
        queries: { '{{verdict}}': `max by (verdict) (orrery_chaos_experiment_runs_total${api})` },
      },
      {
        title: 'Phase of the latest run',
        needs,
        queries: { '{{experiment}} {{phase}}': `max by (experiment, phase) (orrery_chaos_experiment_phase${api})` },
      },
      {
        title: 'Probes',
        needs,
        queries: { '{{experiment}} {{state}}': `max by (experiment, state) (orrery_chaos_experiment_probes${api})` },
      },
    ],
    Faults: [
      { title: 'Active', needs, queries: { '{{kind}} on {{instance}}': `orrery_chaos_faults_active${all}` } },
      { title: 'Injected', needs, queries: { '{{kind}}': `sum by (kind) (orrery_chaos_faults_total${all})` } },
      { title: 'Strikes', needs, queries: { '{{kind}}': `sum by (kind) (orrery_chaos_fault_strikes_total${all})` } },
    ],
    Effects: [
      {
        title: 'Instances down',
        queries: { '{{orrery_service}}': `sum by (orrery_service) (1 - max by (orrery_service, instance) (up${all}))` },
      },
      {
        title: 'API responses that components get',
        unit: 'ops',
        queries: { '{{code}}': rate(`rest_client_requests_total${all}`, 'code') },
      },
      {
        title: 'API latency that components see, p99',
        unit: 's',
        queries: {
          '{{orrery_service}}': quantile(0.99, `rest_client_request_duration_seconds_bucket${all}`, 'orrery_service'),
        },
      },
    ],
  },
};
