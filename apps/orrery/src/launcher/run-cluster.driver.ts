import { BusApiClient } from '@orrery/client';
import type { CertificateNames, ClusterCertificates, Predecessor } from '@orrery/cluster';
import {
  apiServerNames,
  CertificateKeeper,
  ClusterLauncher,
  type ClusterLayout,
  completeNodes,
  etcdServerNames,
  machineNames,
  networkOf,
  nodeAddress,
  type ProcessRecords,
  planCluster,
  Readiness,
  type ServicePlan,
  shapeOf,
} from '@orrery/cluster';
import { withContents } from '@orrery/cluster/user-files';
import { defaultDashboardPort } from '@orrery/dashboard';
import { type Disk, type HelperProcesses, type Logger, releaseMemoryWhenIdle } from '@orrery/runtime';
import type { ClusterNetwork, MonitoringPorts } from '@orrery/service';
import { isInDriverContainer } from '../channels/container-link/relay-client.driver.ts';
import type { UpOptions } from '../command-line/command-line.ts';
import { markedVersion, markVersion } from '../data-directory/data-folder.ts';
import { rememberedFlags, rememberFlags } from '../data-directory/flags-file.driver.ts';
import { explainingDenial, handOver } from '../data-directory/folder-owner.driver.ts';
import { dropInheritedPermissions } from '../data-directory/inherited-permissions.driver.ts';
import { readKindNote } from '../data-directory/kind-note.driver.ts';
import { lastStart } from '../data-directory/last-start.driver.ts';
import { readServerNote } from '../data-directory/server-note.driver.ts';
import { readStartNote } from '../data-directory/start-note.driver.ts';
import { withStoredRelease } from '../data-directory/stored-release.ts';
import { buildText, ownBuild } from '../host/own-build.ts';
import { checkExternalRuntime } from '../nodes/external-runtime/external-runtime.driver.ts';
import type { Mode } from '../options/mode-choice.ts';
import { type PodApi, podApiOf, runObstacle } from '../options/pod-api.ts';
import type { GivenFlags } from '../options/remembered-flags.ts';
import { specOf } from '../options/up-options.ts';
import { becomeLauncher } from './become-launcher.driver.ts';
import { natsChoice } from './choices/nats-choice.ts';
import { checkProxyMode } from './choices/proxy-choice.ts';
import { withNodes } from './imported-cluster.ts';
import { LauncherControl } from './launcher-control.ts';
import { tellParent } from './launcher-messages.ts';
import { LocalBinaries } from './local-binaries.ts';
import { prepareMachineNetwork } from './machine-network/machine-network.driver.ts';
import { isInRange } from './node-bootstrap/node-address-rules.ts';
import { checkNodeAddresses } from './node-bootstrap/node-addresses.driver.ts';
import { serveUntilStopped } from './serve-until-stopped.driver.ts';
import { placementOf } from './servers/server-placement.ts';
import { ServicePods } from './service-pods/service-pods.ts';
import { recordUpgrade } from './upgrade-entry.ts';
import { importUserServices } from './user-services/import-user-services.driver.ts';

/** How a cluster runs, after `auto` has been resolved. */
export type RunOptions = UpOptions &
  Pick<Mode, 'bus' | 'containers'> & {
    /** What the next `orrery up` starts from, once the services have started. Default: unchanged. */
    readonly flags?: GivenFlags | undefined;
    readonly podApi?: PodApi;
    /** Default true. */
    readonly hasRecorder?: boolean;
  };

const publishing = () => import('./published-ports/publish-ports.ts');

/** The history's entry for an upgrade that keeps the Kubernetes version. */
const buildUpgrade = {
  kind: 'upgrade',
  user: 'kubernetes-admin',
  subject: `Orrery ${buildText(ownBuild)}`,
  isOver: true,
} as const;

/**
 * Runs a cluster inside this process (and its children) until it is asked to stop: over the admin socket, or by SIGTERM or SIGINT. `helper`
 * starts the programs that real containers need, so that the services here need not wait for that. `adapt` changes settings that no option reaches.
 * `takesOver`: another launcher runs the cluster, and is replaced once the options have proved good.
 */
export async function runCluster(
  root: string,
  { takesOver = false, flags, ...asked }: RunOptions & { readonly takesOver?: boolean },
  helper?: HelperProcesses,
  adapt = (plans: ServicePlan[]) => plans,
): Promise<void> {
  const { parts, disk, lock, startedAt, wasLeft, exit } = await becomeLauncher(root, helper, takesOver).catch(
    explainingDenial(root),
  );
  const { layout, host, childProcesses: processes } = parts;
  const versioned = await withStoredRelease(asked, { disk, root }, takesOver);
  const { options, nodes } = await withNodes(disk, versioned);
  const network = networkOf({ ...options, nodes }, layout);
  if (options.nodeIps) checkNodeAddresses(options.nodeIps, network);
  if (options.containers === 'runc') await checkProxyMode(options.proxyMode, processes);
  if (options.runtimeSocket) await checkExternalRuntime(options.runtimeSocket, layout);
  const control = await LauncherControl.open(options, disk, host);
  // Before the slow steps: loading a snapshot sets the clock back to this.
  const clockAtStart = control.time?.now() ?? startedAt;
  for (const warning of control.notices) tellParent({ warning });
  const wantedPort = options.dashboardPort ?? defaultDashboardPort;
  // Several clusters in Docker would all want the default ports of metrics.
  const metricsPorts = options.rootless
    ? Object.values(monitoringPorts(options))
    : [options.controllerManagerPort || [], options.schedulerPort || []].flat();
  const dashboardPort =
    options.rootless || isInDriverContainer()
      ? await (await publishing()).publishServicePorts(options, metricsPorts, wantedPort)
      : wantedPort;
  const planWith = await planner(layout, { ...options, dashboardPort, controlApi: control.isOn }, nodes, host.logger);
  const names = () => certificateNames(options, nodes, network);
  const certificates = new CertificateKeeper({ disk, host, names, apiPort: options.port });
  let made = await certificates.ensure();
  const stored = readServerNote(root);
  const note =
    stored && (await (await import('./servers/server-start.ts')).checkedNote(root, stored, options, made, processes));
  let serverNumber = note?.number;
  const currentPlans = () => adapt(planWith(made, serverNumber));
  // Before the machine is changed: planning refuses wrong choices.
  const plans = currentPlans();
  const { externalBroker, warnings } = await natsChoice(root, { ...options, takesOver }, host);
  for (const warning of warnings) tellParent({ warning });
  if (wasLeft) await removeOtherNodes(layout, options, host.logger);
  const isBuildUpgrade = takesOver && (await markedVersion(disk)) === options.kubernetesVersion;
  await markVersion(disk, options.kubernetesVersion);
  // Flags with which a service does not start must not replace those that worked.
  const provenFlags = (await rememberedFlags(root)) ?? flags;
  if (provenFlags) await rememberFlags(root, provenFlags);
  const { spec } = withContents(specOf(versioned), '.', ({ isSecret, isReloaded }) => !isSecret && !isReloaded);
  await disk.writeFile('cluster.json', Buffer.from(`${JSON.stringify({ ...options, spec })}\n`));
  const aclWarning = options.containers === 'runc' && (await dropInheritedPermissions(root, processes));
  if (aclWarning) tellParent({ warning: aclWarning });
  if (options.containers === 'runc') await prepareMachineNetwork(processes, root, network);
  if (options.rootless)
    await (await import('./machine-network/stale-cni-config.driver.ts')).removeStaleCniConfig(layout, nodes);
  const ha =
    options.topology &&
    (await (await import('./ha-parts.ts')).haParts(options, network, made.authority.certificate, host));
  const predecessor = takesOver && !options.rootless ? await replaceLauncher(disk, parts.records, options) : undefined;
  if (takesOver) tellParent({ step: 'starting the new services' });
  const launcher: ClusterLauncher = new ClusterLauncher({
    ...parts,
    plans,
    bus: options.bus,
    externalBroker,
    brokerCertificates: made.broker,
    processes: options.processes,
    nodeProcesses: options.nodeProcesses,
    ha,
    placement: note && placementOf(note, () => made),
    predecessor,
    time: control.time,
    afterApiServers: async () => {
      await recordUpgrade(disk, launcher.operations, options);
      if (isBuildUpgrade) await launcher.operations.report(buildUpgrade);
      await control.start(launcher, layout, host, made);
    },
  });
  const api = () => new BusApiClient(launcher.bus, launcher.subjects, 'system:admin', { timers: host.timers });
  if (options.publish) await (await publishing()).publishNodePorts(options, network, api);
  const binaries = new LocalBinaries(launcher, host, {
    root,
    apiPort: podApiOf(options).port,
    obstacle: runObstacle(options),
    hasImages: options.containers === 'runc',
  });
  await binaries.start();
  certificates.start((renewed) => {
    handOver(root);
    made = renewed;
    return launcher.renewCertificates(currentPlans(), renewed.broker);
  });
  const readiness = new Readiness(launcher, host, {
    nodes: completeNodes({ ...options, nodes }),
    startedAt: clockAtStart,
  });
  // In Docker, kind's note is on the host.
  const isKind = readKindNote(root) || (options.likeKind && isInDriverContainer());
  const kind = isKind ? { isSimulated: options.containers === 'simulated' } : undefined;
  const servicePods =
    readStartNote(root).ephemeral || options.imported
      ? undefined
      : new ServicePods(launcher, host, { plans, processes: options.processes, kind });
  const servers =
    options.nodeIps &&
    new (await import('./servers/server-role.ts')).ServerRole({
      root,
      launcher,
      host,
      network,
      processes,
      spec,
      note,
      certificates: () => made,
      apiNames: () => names().apiserver,
      onGrowth: () => {
        serverNumber = 1;
        return launcher.replan(currentPlans());
      },
    });
  servers?.start();
  const afterStart = async (): Promise<void> => {
    if (flags) await rememberFlags(root, flags);
    await servers?.launched();
  };
  const releasing = releaseMemoryWhenIdle(host.timers, host.logger);
  const lastStep = await serveUntilStopped(launcher, readiness, layout, lock, host, afterStart, {
    servicePods,
    control,
    binaries,
    servers,
    hostApi: servers?.hostApi,
  });
  servers?.stop();
  await control.saveClock();
  releasing.cancel();
  certificates.stop();
  await exit(lastStep);
}

/** Ends the launcher that runs. Services in its process end with it; others are the predecessor. Containers run on in either case. */
async function replaceLauncher(
  disk: Disk,
  records: ProcessRecords,
  { processes }: RunOptions,
): Promise<Predecessor | undefined> {
  const { takeOver } = await import('./take-over/take-over.ts');
  tellParent({ step: 'stopping the old launcher' });
  if (processes) return takeOver(disk, records, (upgraded) => tellParent({ upgraded }));
  await records.earlierUnits();
  await records.end('launcher', 'SIGTERM');
  await records.endLeftovers();
  await records.note('launcher', process.pid);
  return undefined;
}

/** Takes real nodes away that ended without `orrery down`, where the cluster is to have others now: no later `down` would know of them. */
async function removeOtherNodes(
  layout: ClusterLayout,
  { containers, nodes, cni, runtimeSocket }: RunOptions,
  logger: Logger,
): Promise<void> {
  const last = lastStart(layout.root);
  if (last?.containers !== 'runc') return;
  if (containers === 'runc' && nodes === last.nodes && cni === last.cni && runtimeSocket === last.runtimeSocket) return;
  const leftovers = await (await import('./remove-nodes.driver.ts')).removeNodes(layout, last);
  if (leftovers) logger.warn('the nodes of the last start were not removed', { leftovers });
}

/** What the cluster consists of, once it has certificates. */
async function planner(
  layout: ClusterLayout,
  options: RunOptions,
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
    // A fork has no note.
    hasKindNetwork: Boolean(options.likeKind || readKindNote(layout.root)),
    monitoringPorts: monitoringPorts(options),
    ...(!hasRecorder && { recorder: undefined }),
  };
  return (certificates, serverNumber) => planCluster({ ...shape, serverNumber }, layout, certificates, userServices);
}

/** Upstream's ports where a cluster is more than an experiment in one process, unless others were asked for. */
function monitoringPorts(options: RunOptions): MonitoringPorts {
  const isServed = options.containers === 'runc' || options.processes;
  const { controllerManagerPort: manager = isServed ? 10_257 : 0, schedulerPort: scheduler = isServed ? 10_259 : 0 } =
    options;
  return { ...(manager > 0 && { 'controller-manager': manager }), ...(scheduler > 0 && { scheduler }) };
}

/** Of all certificates that the cluster's servers have. */
function certificateNames(
  options: RunOptions,
  nodes: readonly string[],
  { hosts, gatewayIp, spansMachines }: ClusterNetwork,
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
