import { storedVersion } from '@orrery/api/basics';
import {
  CertificateKeeper,
  type ClusterLayout,
  ExternalBroker,
  natsAccessOf,
  networkOf,
  parseNatsUrl,
  type ServicePlan,
  UsageError,
  withDefaults,
  withoutDefaults,
} from '@orrery/cluster';
import { withContents } from '@orrery/cluster/user-files';
import { defaultDashboardPort } from '@orrery/dashboard';
import { proxyModeObstacle } from '@orrery/kube-proxy';
import type { Host, Logger, StreamingProcesses } from '@orrery/runtime';
import type { ClusterNetwork, ProxyMode } from '@orrery/service';
import { isInDriverContainer } from '../channels/container-link/relay-client.driver.ts';
import type { NextStart } from '../data-directory/cluster-record.ts';
import { keptSpec, withKept } from '../data-directory/earlier-defaults.ts';
import { dropInheritedPermissions } from '../data-directory/inherited-permissions.driver.ts';
import { withNodes } from '../data-directory/initial-snapshot.ts';
import { readRecord, updateRecord } from '../data-directory/record-file.driver.ts';
import { marking, rememberedFlags, remembering, withStoredRelease } from '../data-directory/stored-spec.driver.ts';
import { checkExternalRuntime } from '../nodes/external-runtime/external-runtime.driver.ts';
import { type ResolvedOptions, specOf } from '../options/up-options.ts';
import type { LauncherProcess } from './become-launcher.driver.ts';
import { occupyAccount } from './external-nats/cluster-account.driver.ts';
import { LauncherControl } from './launcher-control.ts';
import { tellParent } from './launcher-messages.ts';
import { controlPlaneNodes, forwardApiPort, kindApiPort } from './machine-network/control-plane-port.ts';
import { prepareMachineNetwork, removeStaleCniConfig } from './machine-network/machine-network.driver.ts';
import { checkNodeAddresses } from './node-bootstrap/node-addresses.driver.ts';
import { certificateNames, hasKindNetwork, monitoringPorts, planner } from './plan-server.ts';

/** Checks the options against the host and the data directory, records them, and prepares the host. Wrong options change nothing. */
export async function prepareServer(
  { parts: { layout, host, childProcesses: processes }, disk, startedAt, wasLeft }: LauncherProcess,
  asked: ResolvedOptions,
  { flags, owner, takesOver = false }: Omit<NextStart, 'spec'>,
  adapt: (plans: ServicePlan[]) => ServicePlan[],
) {
  const { root } = layout;
  const versioned = withDefaults(withKept(withStoredRelease(asked, root, takesOver), keptSpec(readRecord(root))));
  const { options, nodes } = await withNodes(disk, versioned);
  const network = networkOf({ ...options, nodes }, layout);
  const isReal = options.containers === 'runc';
  if (options.nodeIps) checkNodeAddresses(options.nodeIps, network);
  if (isReal) await checkProxyMode(options.proxyMode, processes);
  if (options.runtimeSocket) await checkExternalRuntime(options.runtimeSocket, layout);
  const control = await LauncherControl.open(options, disk, host);
  // Before the slow steps: loading a snapshot sets the clock back to this.
  const clockAtStart = control.time?.now() ?? startedAt;
  for (const warning of control.notices) tellParent({ warning });
  const dashboardPort = await dashboardPortOf(options);
  const planWith = await planner(layout, { ...options, dashboardPort, controlApi: control.isOn }, nodes, host.logger);
  const apiNodes = isReal && hasKindNetwork(root, options) ? controlPlaneNodes(nodes) : [];
  const names = () => certificateNames(options, nodes, network, apiNodes);
  const keeper = new CertificateKeeper({ disk, host, names, apiPort: options.port });
  const keys = await keeper.ensure();
  const { server, directory, resolved } = readRecord(root);
  const note =
    server && (await (await import('./servers/server-start.ts')).checkedNote(root, server, options, keys, processes));
  /** A renewal of the certificates, and a second server, change these. */
  const current = {
    keys,
    number: note?.number,
    plans: (): ServicePlan[] => adapt(planWith(current.keys, current.number)),
  };
  // Before the machine is changed: planning refuses wrong choices.
  const plans = current.plans();
  const externalBroker = await externalBrokerOf(root, options, takesOver, host);
  if (wasLeft) await removeOtherNodes(layout, resolved, options, host.logger);

  const isBuildUpgrade = takesOver && storedVersion(directory ?? {}) === options.kubernetesVersion;
  // Flags with which a service does not start must not replace those that worked.
  const proven = rememberedFlags(root) ?? flags;
  const { spec } = withContents(
    withoutDefaults(specOf(versioned)),
    '.',
    ({ isSecret, isReloaded }) => !isSecret && !isReloaded,
  );
  await updateRecord(root, {
    ...marking(options.kubernetesVersion, readRecord(root)),
    ...(proven && remembering(root, proven)),
    resolved: { ...options, spec, owner },
    next: undefined,
  });

  if (isReal) await prepareHost(root, network, processes);
  // NetworkPolicies see the port after the translation. As root, another Kubernetes may have kind's, and `ha` does not serve it.
  const servedPort = options.rootless && options.topology !== 'ha' ? kindApiPort : options.port;
  if (apiNodes.length > 0) await forwardApiPort(processes, network, servedPort);
  if (options.rootless) await removeStaleCniConfig(layout, nodes);
  return {
    options,
    spec,
    nodes,
    network,
    control,
    clockAtStart,
    names,
    keeper,
    note,
    current,
    plans,
    externalBroker,
    isBuildUpgrade,
  };
}

/** For real containers. */
export async function prepareHost(root: string, network: ClusterNetwork, processes: StreamingProcesses): Promise<void> {
  const warning = await dropInheritedPermissions(root, processes);
  if (warning) tellParent({ warning });
  await prepareMachineNetwork(processes, root, network);
}

/** Throws `UsageError` where this machine lacks what a chosen mode needs. */
export async function checkProxyMode(mode: ProxyMode | undefined, processes: StreamingProcesses): Promise<void> {
  const obstacle = mode && (await proxyModeObstacle(mode, processes));
  if (obstacle) throw new UsageError(obstacle);
}

/** A cluster that is rootless or in Docker has to open the ports of its services on the host. */
async function dashboardPortOf(options: ResolvedOptions): Promise<number> {
  const wanted = options.dashboardPort ?? defaultDashboardPort;
  if (!options.rootless && !isInDriverContainer()) return wanted;
  // Several clusters in Docker would all want the default ports of metrics.
  const metricsPorts = options.rootless
    ? Object.values(monitoringPorts(options))
    : [options.controllerManagerPort || [], options.schedulerPort || []].flat();
  return (await import('./published-ports/publish-ports.ts')).publishServicePorts(options, metricsPorts, wanted);
}

/** The broker of `--nats-url`, checked and claimed. Throws `NatsSetupError`. */
async function externalBrokerOf(
  root: string,
  { natsUrl, storageReplicas, nodes, processes }: ResolvedOptions,
  takesOver: boolean,
  host: Host,
) {
  if (natsUrl === undefined) return undefined;
  const use = { natsUrl, isReplicated: storageReplicas > 1, nodes: processes ? nodes : 0, takesOver };
  const { account, warnings } = await occupyAccount(root, use, host);
  for (const warning of warnings) tellParent({ warning: `NATS: ${warning}` });
  return new ExternalBroker(natsAccessOf(parseNatsUrl(natsUrl)), account);
}

/** Takes real nodes away that ended without `orrery down`, where the cluster is to have others now: no later `down` would know of them. */
async function removeOtherNodes(
  layout: ClusterLayout,
  last: ResolvedOptions | undefined,
  { containers, nodes, cni, runtimeSocket }: ResolvedOptions,
  logger: Logger,
): Promise<void> {
  if (last?.containers !== 'runc') return;
  if (containers === 'runc' && nodes === last.nodes && cni === last.cni && runtimeSocket === last.runtimeSocket) return;
  const leftovers = await (await import('./remove-nodes.driver.ts')).removeNodes(layout, last);
  if (leftovers) logger.warn('the nodes of the last start were not removed', { leftovers });
}
