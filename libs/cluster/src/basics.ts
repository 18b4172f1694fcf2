/** What imports no service: commands such as `orrery status` load only this, and so start at once. */
export { type ClusterLayout, clusterLayout, layoutIn, machineCniFolder } from './cluster-plan/cluster-layout.ts';
export { clusterName } from './cluster-plan/cluster-name.ts';
export { apiServerAddresses } from './cluster-plan/ha-topology.ts';
export { machineIp, machineIpv6, nodeCidr, nodeCidrIpv6, nodeNames } from './cluster-plan/node-hosts.ts';
export { UsageError } from './cluster-plan/usage-error.ts';
export { beginsWith, topicOf, topics } from './events/topics.ts';
export { absoluteNatsUrl, type NatsUrl, natsAccessOf, parseNatsUrl, withNatsFiles } from './external-nats/nats-url.ts';
export { kubeconfig } from './kubeconfig/kubeconfig.ts';
export { type SharedProcessFile, sharedProcessName } from './launcher/shared-process-messages.ts';
export { CannotKillError, type Unit, type UnitStatus } from './launcher/unit.ts';
export { directoryIdentity } from './process-records/directory-identity.driver.ts';
export {
  endWithParent,
  onProcessEnd,
  type ProcessFacts,
  processFacts,
  terminateSelf,
} from './process-records/process-facts.driver.ts';
export { ProcessRecords } from './process-records/process-records.driver.ts';
