/** What imports no service: commands such as `orrery status` load only this, and so start at once. */
export type { Unit, UnitStatus } from '@orrery/service';
export { type ClusterLayout, clusterLayout, layoutIn, machineCniFolder } from './cluster-plan/cluster-layout.ts';
export { clusterName } from './cluster-plan/cluster-name.ts';
export { apiServerAddresses } from './cluster-plan/ha-topology.ts';
export { machineIp, machineIpv6, nodeCidr, nodeCidrIpv6, nodeNames } from './cluster-plan/node-hosts.ts';
export { UsageError } from './cluster-plan/usage-error.ts';
export * from './container-engine.ts';
export { containerPrivileges } from './container-privileges.ts';
export { beginsWith, topicOf, topics } from './events/topics.ts';
export { absoluteNatsUrl, type NatsUrl, natsAccessOf, parseNatsUrl, withNatsFiles } from './external-nats/nats-url.ts';
export { kubeconfig } from './kubeconfig/kubeconfig.ts';
export { heapEnvironment, withFixedMmapThreshold } from './launcher/heap-environment.ts';
export { type SharedProcessFile, sharedProcessName } from './launcher/shared-process-messages.ts';
export { CannotKillError } from './launcher/unit-errors.ts';
export { withLeaderCheck } from './launcher/unit-progress.ts';
export { checkModes, decisionsOf, fieldsKeptBy, fitToMode, rejectionsOf } from './modes/fit-to-mode.ts';
export { instrumentObstacles, obstacleTo } from './modes/instruments.ts';
export { cellOf } from './modes/mode-table.ts';
export { type Cell, modesOf, runModes, startModes } from './modes/modes.ts';
export { displacedFields } from './modes/override-spec.ts';
export { directoryIdentity } from './process-records/directory-identity.driver.ts';
export {
  endWithParent,
  onProcessEnd,
  type ProcessFacts,
  processFacts,
  terminateSelf,
} from './process-records/process-facts.driver.ts';
export { ProcessRecords } from './process-records/process-records.driver.ts';
export { checkReferences, logFields } from './spec/check-references.ts';
export {
  type ClusterSpec,
  type ConfigFile,
  type SpecField,
  specApiVersions,
  specHeader,
  type TextFile,
} from './spec/cluster-spec.ts';
export { type PublishedPort, publishedPort } from './spec/host-mappings.ts';
export { choiceOf, listed, numberOf } from './spec/option-values.ts';
export { defaultsOf, withDefaults, withoutDefaults } from './spec/spec-defaults.ts';
export { SpecError } from './spec/spec-error.ts';
export {
  type FieldEntry,
  fieldEntries,
  fieldOfFlag,
  mapFields,
  nodesMax,
  type SpecFlag,
  specFields,
  withoutFields,
  withoutRedundant,
  withoutUsual,
} from './spec/spec-fields.ts';
export {
  absoluteValue,
  type FlagValues,
  flagsOfSpec,
  flagText,
  flagWords,
  specOfFlags,
  withAbsolutePaths,
} from './spec/spec-flags.ts';
export { unresponsiveLimit } from './spec/unresponsive-limit.ts';
