import { type Alert, constant, example, instanceOf, of, rising } from './alert.ts';

const nats = instanceOf('nats');
const scheduler = instanceOf('scheduler');

export const busAlerts: readonly Alert[] = [
  {
    name: 'OrreryNATSDown',
    expr: `count by (cluster) (up${of('nats')} == 0) >= count by (cluster) (up${of('nats')}) / 2`,
    for: '15s',
    severity: 'critical',
    summary: 'NATS has no majority of its servers in {{ $labels.cluster }}.',
    description: 'The registry log is unavailable. Check "orrery status" and the free disk space.',
    examples: [
      example('up', nats, constant(0)),
      example('up', instanceOf('nats', {}, 2), constant(0), constant(1)),
      example('up', instanceOf('nats', {}, 3), constant(1)),
    ],
    firesWith: {},
  },
  {
    name: 'OrreryJetStreamDisabled',
    expr: `max by (cluster, instance) (jetstream_server_jetstream_disabled${of('nats')}) == 1`,
    for: '1m',
    severity: 'critical',
    summary: '{{ $labels.instance }} has disabled JetStream.',
    description: 'NATS does so when its disk is full. Free space, and restart the server.',
    examples: [example('jetstream_server_jetstream_disabled', nats, constant(1), constant(0))],
    firesWith: { instance: 'nats-1' },
  },
  {
    name: 'OrreryNATSSlowConsumers',
    expr: `max by (cluster, instance) (increase(gnatsd_varz_slow_consumers${of('nats')}[10m])) > 0`,
    for: '1m',
    severity: 'warning',
    summary: '{{ $labels.instance }} has disconnected clients that read too slowly.',
    description: 'A service is frozen or short of CPU. orrery_bus_reconnects_total shows which.',
    examples: [example('gnatsd_varz_slow_consumers', nats, '0+0x15 1+0x4', constant(1))],
    firesWith: { instance: 'nats-1' },
  },
  {
    name: 'OrreryBusRequestsFailing',
    expr: [
      `sum by (cluster, topic) (rate(orrery_bus_requests_total${of(undefined, 'result=~"timeout|no_responder|error"')}[5m]))`,
      `sum by (cluster, topic) (rate(orrery_bus_requests_total${of(undefined)}[5m])) > 0.05`,
    ].join(' / '),
    for: '5m',
    severity: 'warning',
    summary: 'More than 5 % of bus requests on {{ $labels.topic }} get no response.',
    description: 'The responding service or NATS is down or overloaded. Check "orrery status".',
    examples: [
      example('orrery_bus_requests_total', { ...scheduler, topic: 'api', result: 'ok' }, rising(100)),
      example('orrery_bus_requests_total', { ...scheduler, topic: 'api', result: 'canceled' }, rising(20)),
      example('orrery_bus_requests_total', { ...scheduler, topic: 'api', result: 'timeout' }, rising(10), rising(5)),
    ],
    firesWith: { topic: 'api' },
  },
  {
    name: 'OrreryConsumerLagging',
    // Against an old revision: the current difference includes the time between two scrapes.
    expr: [
      `max by (cluster, instance) (orrery_registry_log_consumed_revision${of(undefined)})`,
      `on (cluster) group_left () max by (cluster) (orrery_registry_log_appended_revision${of(undefined)} offset 2m)`,
    ].join(' < '),
    for: '1m',
    severity: 'critical',
    summary: '{{ $labels.instance }} is more than 2 minutes behind the registry log.',
    description: 'It acts on stale objects. Check NATS and the LAG column of "orrery status".',
    examples: [
      example('orrery_registry_log_appended_revision', instanceOf('storage'), rising(100)),
      example('orrery_registry_log_consumed_revision', scheduler, '0+100x10 1000+0x9', '0 0+100x19'),
    ],
    firesWith: { instance: 'scheduler-1' },
  },
];
