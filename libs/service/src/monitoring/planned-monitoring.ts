import type { MonitoredName, PlannedCluster } from '../cluster/planned-cluster.ts';
import { plannedBindAddress } from '../cluster/planned-listeners.ts';
import type { MonitoringConfig } from './monitoring.ts';

/** Where a service of the cluster is watched: a part of its settings, empty where it has no port for that. */
export function plannedMonitoring(
  cluster: PlannedCluster,
  service: MonitoredName,
): { readonly monitoring?: MonitoringConfig } {
  const { certificates, monitoringPorts = {} } = cluster;
  const port = monitoringPorts[service];
  const { monitoring: keyPair, authority } = certificates;
  if (port === undefined || keyPair === undefined) return {};
  const bindAddress = plannedBindAddress(cluster);
  return { monitoring: { bindAddress, port, ...keyPair, clientCertificateAuthority: authority.certificate } };
}
