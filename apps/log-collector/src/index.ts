import { type BuiltInService, serviceModule } from '@orrery/service';
import { type LogCollectorConfig, type LogCollectorSettings, logCollectorUser } from './log-collector-config.ts';

export type { LogCollectorConfig, LogCollectorSettings, LogShipping } from './log-collector-config.ts';
export { readLogShipping } from './read-log-shipping.ts';

/** Ships the logs of its node's containers. The collector of the first node also ships the logs of Orrery's services. */
export const logCollectorService: BuiltInService<LogCollectorConfig, LogCollectorSettings> = {
  name: 'log-collector',
  hasRealTimers: true,
  perNode: true,
  user: logCollectorUser,
  apiRights: [{ verbs: ['list', 'watch'], apiGroups: [''], resources: ['pods'] }],
  follows: [{ group: '', resource: 'pods', ofNode: true }],
  rights: (subjects, node = '') => ({ publish: [], subscribe: [subjects.logs(node)] }),
  settings: ({ logCollector, layout, containers }, { node, index }) =>
    logCollector && {
      ...logCollector,
      nodeName: node,
      podLogsFolder: layout.node(node).podLogs,
      simulated: containers === 'simulated',
      ...(index === 0 && { serviceLogsFolder: layout.logs }),
    },
  module: serviceModule(async () => (await import('./log-collector.module.ts')).LogCollectorModule),
  isOfSimulatedNode: ({ simulated }) => simulated === true,
  settingNames: {
    elasticsearch: true,
    otlp: true,
    loki: true,
    bufferBytesMax: true,
    recentBytesMax: true,
    multiline: true,
    nodeName: true,
    podLogsFolder: true,
    simulated: true,
    serviceLogsFolder: true,
    kubeconfig: true,
  },
};
