import { type Command, type Flags, internalCommand, onRunningCluster } from '../../command-line/command.ts';

export const monitoringFlags = {
  interval: { value: 'SECONDS', default: '15', about: 'between scrapes, and between evaluations of the rules' },
  port: { value: 'N', about: 'serve metrics on 127.0.0.1:N (default: the last port, or a free one)' },
  'prometheus-port': { value: 'N', default: '9090', about: 'where Prometheus is to listen, on 127.0.0.1' },
  'rotate-token': { about: 'issue a new token, and revoke the old one' },
} satisfies Flags;

export const monitoringCommands: readonly Command[] = [
  onRunningCluster({
    name: 'monitoring',
    operands: ['DIR'],
    summary: "write a running cluster's Prometheus configuration, alert rules and Grafana boards",
    examples: ['orrery monitoring monitoring', 'orrery monitoring monitoring --name dev --interval 5'],
    flags: monitoringFlags,
    inDocker: 'relay',
    run: async (call) => (await import('./write-monitoring.driver.ts')).writeMonitoring(call),
  }),
  internalCommand({
    name: 'nats-exporter',
    operands: ['PORT', '[HOST:PORT...]'],
    summary: 'serve the metrics of deployed NATS servers, each at /metrics/HOST',
    run: async (call) => (await import('./nats-exporter.driver.ts')).exportNats(call),
  }),
];
