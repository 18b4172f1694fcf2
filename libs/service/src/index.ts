export { awaitsStartVariable, type StartMessage } from './await-start.driver.ts';
export * from './built-in-service.ts';
export * from './cluster/cluster-certificates.ts';
export * from './cluster/cluster-layout.ts';
export type {
  ImageMapping,
  LocalPodAccess,
  LocalProcess,
  RunMode,
  SupervisedContainer,
  SupervisedProcess,
} from './cluster/local-pods.ts';
export * from './cluster/planned-cluster.ts';
export * from './cluster/planned-listeners.ts';
export * from './cluster/service-deployment.ts';
export * from './exec-writes.ts';
export { type ActiveFault, ActiveFaults } from './faults/active-faults.ts';
export { probeUserAgent } from './faults/api-faults.ts';
export { type DataCopy, DiskCorruption } from './faults/disk-corruption.ts';
export { FaultEffects, type Injector, type Revert } from './faults/fault-effects.ts';
export { faultLimits } from './faults/fault-limits.ts';
export { pauseMark, pauseMarkFile, systemMonotonic } from './faults/pause-mark.driver.ts';
export { selectsRequest } from './faults/request-filter.ts';
export * from './health/health-endpoints.ts';
export { healthMetrics } from './health/health-metrics.ts';
export { importService } from './import-service.ts';
export { isLiveFile, liveFileOf, liveReference } from './live-values.ts';
export * from './manager/leadership.ts';
export * from './manager/manager.ts';
export * from './manager/provide-manager.ts';
export * from './metrics/client-metrics.ts';
export * from './metrics/durations.ts';
export * from './metrics/leader-metrics.ts';
export * from './metrics/metrics-registry.ts';
export * from './metrics/process-metrics.driver.ts';
export * from './modern-ciphers.ts';
export * from './modules/providers.ts';
export * from './modules/service-module.ts';
export * from './monitoring/monitoring.ts';
export * from './monitoring/planned-monitoring.ts';
export { ZPages } from './monitoring/z-pages.ts';
export { OrderRefusedError } from './order-refused-error.ts';
export * from './restore-mark.ts';
export { callRoll } from './roll-call.ts';
export * from './running-service.ts';
export * from './save-pause.ts';
export * from './servers/probe-tcp.driver.ts';
export * from './servers/server-ports.ts';
export * from './servers/server-slices.ts';
export * from './service.ts';
export * from './service-flags.driver.ts';
export * from './service-process.ts';
export * from './startup.ts';
export * from './text-server/text-server.driver.ts';
export * from './tracing/tracing-config.ts';
export * from './traffic-carrier.ts';
export { onUncaughtError } from './uncaught-errors.driver.ts';
export { alertInterval, ProbePace } from './units/probe-pace.ts';
export { crashMemory, RestartSchedule } from './units/restart-schedule.ts';
export { RevisionHistory } from './units/revision-history.ts';
export type { Unit, UnitHealth, UnitStatus } from './units/unit.ts';
export * from './version.ts';
