import { BusApiClient } from '@orrery/client';
import { ClusterLauncher, completeNodes, Readiness, type ServicePlan, unresponsiveLimit } from '@orrery/cluster';
import { type HelperProcesses, unlessAborted } from '@orrery/runtime';
import type { ClusterCertificates, Part } from '@orrery/service';
import { isInDriverContainer } from '../channels/container-link/relay-client.driver.ts';
import type { NextStart } from '../data-directory/cluster-record.ts';
import { explainingDenial, handOver } from '../data-directory/folder-owner.driver.ts';
import { readRecord, updateRecord } from '../data-directory/record-file.driver.ts';
import { remembering } from '../data-directory/stored-spec.driver.ts';
import { buildText, ownBuild } from '../host/own-build.ts';
import type { ResolvedOptions } from '../options/up-options.ts';
import { becomeLauncher, type LauncherProcess } from './become-launcher.driver.ts';
import { adminSocket, awaitingReadiness, hostApi, progressReports, supervisedServices } from './common-parts.driver.ts';
import { dashboardHealth } from './dashboard-health.ts';
import { tellParent } from './launcher-messages.ts';
import { LocalBinaries } from './local-binaries.ts';
import { prepareServer } from './prepare-server.driver.ts';
import { type RunningCluster, runningCluster, runParts } from './running-cluster.driver.ts';
import { placementOf } from './servers/server-placement.ts';
import { ServicePods } from './service-pods/service-pods.ts';
import { recordUpgrade } from './upgrade-entry.ts';

/** The history's entry for an upgrade that keeps the Kubernetes version. */
const buildUpgrade = {
  kind: 'upgrade',
  user: 'kubernetes-admin',
  subject: `Orrery ${buildText(ownBuild)}`,
  isOver: true,
} as const;

/**
 * Runs a cluster, or one of its servers, inside this process and its children. `helper` starts the programs that real containers need, so that the
 * services here need not wait for that. `adapt` changes settings that no option reaches.
 */
export async function runServer(
  root: string,
  asked: ResolvedOptions,
  next: Omit<NextStart, 'spec'>,
  helper?: HelperProcesses,
  adapt = (plans: ServicePlan[]) => plans,
): Promise<void> {
  const own = await becomeLauncher(root, helper, next.takesOver).catch(explainingDenial(root));
  const server = await prepareServer(own, asked, next, adapt);
  const { options, nodes, control } = server;
  const { layout, host } = own.parts;
  const launcher = await supervisorOf(own, server, next.takesOver);
  const readiness = new Readiness(launcher, host, {
    nodes: completeNodes({ ...options, nodes }),
    startedAt: server.clockAtStart,
  });
  const binaries = new LocalBinaries(launcher, host, root, options);
  const servers = options.nodeIps && (await serverRoleOf(own, server, launcher));
  const cluster = runningCluster(own, { layout, launcher, readiness, control, binaries, servers });
  const { flags } = next;

  await runParts(cluster, {
    'published ports': options.publish && publishedPorts(cluster, server),
    'local binaries': binaries,
    'certificate renewal': certificateRenewal(cluster, server),
    'stored clock': { stop: () => control.saveClock() },
    'list of servers': servers,
    'admin socket': adminSocket(cluster),
    'host API': servers && hostApi(cluster, () => servers.credentials()),
    'progress reports': progressReports(cluster),
    services: supervisedServices(cluster),
    'remembered flags': flags && { start: () => updateRecord(root, remembering(root, flags)) },
    membership: servers && { start: () => unlessAborted(servers.launched(), cluster.parts.startup.signal) },
    started: cluster.started,
    'metrics endpoint': cluster.scrapes,
    'dashboard health': dashboardHealth(cluster),
    'mirror pods': mirrorPods(own, cluster, server),
    'other hosts': servers && (await import('./other-hosts/attend-hosts.ts')).attendingHosts(cluster),
    readiness: awaitingReadiness(cluster),
  });
}

type Server = Awaited<ReturnType<typeof prepareServer>>;

async function supervisorOf(own: LauncherProcess, server: Server, takesOver = false): Promise<ClusterLauncher> {
  const { options, network, control, note, current } = server;
  const { layout, host } = own.parts;
  const ha =
    options.topology &&
    (await (await import('./ha-parts.ts')).haParts(options, network, current.keys.authority.certificate, host));
  const predecessor =
    takesOver && !options.rootless
      ? await (await import('./take-over/take-over.ts')).replaceLauncher(own, options.processes)
      : undefined;
  if (takesOver) tellParent({ step: 'starting the new services' });
  const launcher: ClusterLauncher = new ClusterLauncher({
    ...own.parts,
    plans: server.plans,
    bus: options.bus,
    externalBroker: server.externalBroker,
    brokerCertificates: current.keys.broker,
    processes: options.processes,
    nodeProcesses: options.nodeProcesses === 'shared' ? 'shared' : undefined,
    unresponsiveMax: unresponsiveLimit(options.restartUnresponsive),
    ha,
    placement: note && placementOf(note, () => current.keys),
    predecessor,
    time: control.time,
    afterApiServers: async () => {
      await recordUpgrade(own.disk, launcher.operations, options);
      if (server.isBuildUpgrade) await launcher.operations.report(buildUpgrade);
      await control.start(launcher, layout, host, current.keys);
    },
  });
  return launcher;
}

async function serverRoleOf(
  { parts }: LauncherProcess,
  { network, spec, note, current, names }: Server,
  launcher: ClusterLauncher,
) {
  const { ServerRole } = await import('./servers/server-role.ts');
  const onGrowth = () => {
    current.number = 1;
    return launcher.replan(current.plans());
  };
  const place = { root: parts.layout.root, host: parts.host, processes: parts.childProcesses, network, spec, note };
  return new ServerRole({
    ...place,
    launcher,
    onGrowth,
    certificates: () => current.keys,
    apiNames: () => names().apiserver,
  });
}

/** The ports stay open until the process exits. */
function publishedPorts({ launcher, host: { timers } }: RunningCluster, { options, network }: Server): Part {
  const api = () => new BusApiClient(launcher.bus, launcher.subjects, 'system:admin', { timers });
  return {
    start: async () => (await import('./published-ports/publish-ports.ts')).publishNodePorts(options, network, api),
  };
}

function certificateRenewal({ launcher, layout }: RunningCluster, { keeper, current }: Server): Part {
  const handOut = (renewed: ClusterCertificates) => {
    handOver(layout.root);
    current.keys = renewed;
    return launcher.renewCertificates(current.plans(), renewed.broker);
  };
  return { start: () => keeper.start(handOut), stop: () => keeper.stop() };
}

function mirrorPods(
  { parts }: LauncherProcess,
  { launcher, ready }: RunningCluster,
  { options, plans }: Server,
): Part | undefined {
  const record = readRecord(parts.layout.root);
  if (record.lifetime?.ephemeral || options.imported) return undefined;
  // In Docker, kind's section of the record is on the host.
  const isKind = record.kind || (options.likeKind && isInDriverContainer());
  const kind = isKind ? { isSimulated: options.containers === 'simulated' } : undefined;
  return new ServicePods(launcher, parts.host, { plans, processes: options.processes, kind }, ready.promise);
}
