import {
  apiServerNames,
  type CertificateNames,
  type ClusterLayout,
  etcdServerNames,
  machineNames,
  nodeAddress,
  planCluster,
  type ServicePlan,
  shapeOf,
} from '@orrery/cluster';
import type { Logger } from '@orrery/runtime';
import {
  type ClusterCertificates,
  type ClusterNetwork,
  type HostPorts,
  type MonitoringPorts,
  portsForPods,
} from '@orrery/service';
import { byHandVariable } from '../channels/container-link/container-layout.ts';
import { readRecord } from '../data-directory/record-file.driver.ts';
import { podApiOf } from '../options/pod-api.ts';
import type { ResolvedOptions } from '../options/up-options.ts';
import { isInRange } from './node-bootstrap/node-address-rules.ts';
import { importUserServices } from './user-services/import-user-services.driver.ts';

/** What the cluster consists of, once it has certificates. */
export async function planner(
  layout: ClusterLayout,
  options: ResolvedOptions,
  nodes: readonly string[],
  logger: Logger,
): Promise<(certificates: ClusterCertificates, serverNumber?: number) => ServicePlan[]> {
  const userServices = await importUserServices(options.userServices);
  const { addOns, volumeProvisioner, hasRecorder = true } = options;
  const shape = {
    ...shapeOf(options, logger),
    nodes,
    addOns,
    volumeProvisioner,
    hasKindNetwork: hasKindNetwork(layout.root, options),
    monitoringPorts: monitoringPorts(options),
    ...(!hasRecorder && { recorder: undefined }),
  };
  return (certificates, serverNumber) => {
    const plans = planCluster({ ...shape, serverNumber }, layout, certificates, userServices);
    return process.env[byHandVariable] && !options.topology ? plans.map(withPublishableApi) : plans;
  };
}

/** The engine forwards a published port to the container's own address. */
function withPublishableApi(plan: ServicePlan): ServicePlan {
  if (plan.service !== 'apiserver' || plan.settings.https === undefined) return plan;
  return { ...plan, settings: { ...plan.settings, https: { ...plan.settings.https, bindAddress: '0.0.0.0' } } };
}

/** The host's ports for the pods of the cluster that is starting in `root`. */
export function recordedPorts(root: string, network: ClusterNetwork): HostPorts {
  const options = readRecord(root).resolved;
  if (!options) return portsForPods({ network });
  const own = { monitoringPorts: monitoringPorts(options), hasKindNetwork: hasKindNetwork(root, options) };
  return portsForPods({ network, apiPort: options.port, ...own });
}

/** A fork has no note. */
export function hasKindNetwork(root: string, { likeKind }: Pick<ResolvedOptions, 'likeKind'>): boolean {
  return Boolean(likeKind || readRecord(root).kind);
}

/** Upstream's ports where a cluster is more than an experiment in one process, unless others were asked for. */
export function monitoringPorts(options: ResolvedOptions): MonitoringPorts {
  const isServed = options.containers === 'runc' || options.processes;
  const { controllerManagerPort: manager = isServed ? 10_257 : 0, schedulerPort: scheduler = isServed ? 10_259 : 0 } =
    options;
  return { ...(manager > 0 && { 'controller-manager': manager }), ...(scheduler > 0 && { scheduler }) };
}

/** Of all certificates that the cluster's servers have. `apiNodes` are the nodes whose names and addresses lead to the API. */
export function certificateNames(
  options: ResolvedOptions,
  nodes: readonly string[],
  { hosts, gatewayIp, spansMachines }: ClusterNetwork,
  apiNodes: readonly string[] = [],
): CertificateNames {
  const { loadBalancerCidr: pool } = options;
  const ownNames = machineNames().filter((name) => !(pool && isInRange(name, pool)));
  const address = hosts || spansMachines ? gatewayIp : nodeAddress(options);
  return {
    apiserver: [
      ...new Set([
        ...apiServerNames(),
        gatewayIp,
        ...ownNames,
        ...podApiOf(options).addresses,
        ...apiNodes.flatMap((node) => [node, hosts?.[node]?.address ?? address]),
        ...(options.tlsSans ?? []),
      ]),
    ],
    ...(Object.keys(monitoringPorts(options)).length > 0 && {
      monitoring: [...new Set(['localhost', '127.0.0.1', address, ...ownNames])],
    }),
    nodes: Object.fromEntries(nodes.map((node) => [node, ['127.0.0.1', hosts?.[node]?.address ?? address]])),
    ...(options.containers === 'runc' && { hasMetricsServer: true }),
    ...(spansMachines && { hasWebhookAuthority: true }),
    ...(options.etcdPort !== undefined && { etcd: etcdServerNames }),
    ...(options.bus === 'nats' && { broker: ['localhost', '127.0.0.1', ...(spansMachines ? [gatewayIp] : [])] }),
  };
}
