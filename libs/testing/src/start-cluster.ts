import { testSpecOf, withConfigRead } from './test-spec.driver.ts';
// Every service needs it: loaded with this package, not within the first cluster's start.
import '@orrery/bus/nest';
import {
  apiServerNames,
  busServices,
  type ClusterCertificates,
  clusterLayout,
  ensureClusterCertificates,
  kubeconfig,
  networkOf,
  nodeNames,
} from '@orrery/cluster';
import {
  AdjustableTime,
  MemoryDisk,
  parseStartTime,
  SystemClock,
  SystemTimers,
  VirtualTime,
  virtualHost,
} from '@orrery/runtime';
import { checkClusterOptions, checkServiceNames, unusedSettingsError } from './check-options.ts';
import { type KeepMode, keepMode } from './cluster-keeper.driver.ts';
import { EtcdCluster } from './etcd-cluster.driver.ts';
import { etcdDataOn } from './etcd-disk.ts';
import { recordingDirectory } from './failure-recordings.driver.ts';
import { freePort } from './free-port.driver.ts';
import { checkRealTimers } from './other-clients/fake-timers.driver.ts';
import { planTestCluster } from './plan-test-cluster.ts';
import { silentClusterCertificates } from './silent-cluster-certificates.ts';
import { hintAtSkipIdle } from './skip-idle-hint.driver.ts';
import { memoryBroker, natsBroker } from './test-broker.driver.ts';
import { TestCluster, testClusterName } from './test-cluster.ts';
import type { TestClusterOptions } from './test-cluster-options.ts';
import type { RealNodes, TestClusterParts } from './test-cluster-parts.ts';

/** Certificates are made once a process: they are the only slow part of a cluster's start, and no history depends on them. */
const certificatesDisk = new MemoryDisk();

function certificatesFor(
  nodes: readonly string[],
  bus: 'memory' | 'nats',
  realNodes?: RealNodes,
): Promise<ClusterCertificates> {
  const network = realNodes && networkOf({ containers: 'runc', nodes }, clusterLayout(realNodes.root));
  const realAddresses = (node: string) => (network ? [network.hosts?.[node]?.address ?? network.gatewayIp] : []);
  return ensureClusterCertificates(certificatesDisk, {
    apiserver: apiServerNames(),
    nodes: Object.fromEntries(nodes.map((node) => [node, ['127.0.0.1', ...realAddresses(node)]])),
    ...(bus === 'nats' && { broker: ['127.0.0.1'] }),
  });
}

/**
 * Starts a whole cluster in this process: storage, API server, scheduler, every controller, simulated nodes; no broker, no sockets, no files. Close it
 * at the end of the test.
 */
export async function startCluster(options: TestClusterOptions = {}): Promise<TestCluster> {
  const directory = recordingDirectory(options.recordingDirectory);
  return assembleCluster({ ...options, ...(directory && { recordingDirectory: directory }) }, keepMode());
}

/** A cluster that may be kept open listens from its start: its certificates cannot be replaced later. */
export async function assembleCluster(
  given: TestClusterOptions,
  keep: KeepMode | undefined,
  localPods?: TestClusterParts['localPods'],
  realNodes?: RealNodes,
): Promise<TestCluster> {
  checkClusterOptions(given);
  checkRealTimers();
  const options = { ...given.from?.options, ...(given.config === undefined ? given : await withConfigRead(given)) };
  checkServiceNames(given, options);
  const snapshot = options.from?.content;
  const start = snapshot?.timeMs ?? parseStartTime(options.startTime ?? '');
  const { seed = 1, time = 'virtual', bus = 'memory', disks = new Map() } = options;
  const { patience = '5m', skipIdle } = options;
  const https = options.https || keep !== undefined || (options.run !== undefined && time === 'real');
  if (bus === 'nats' && time === 'virtual') throw new Error('a NATS server lives in real time: add time: "real"');
  const nodes = snapshot?.nodes ?? nodeNames(options.nodes ?? 1, testSpecOf(options).nodeNames);
  const certificates =
    https || bus === 'nats' ? await certificatesFor(nodes, bus, realNodes) : await silentClusterCertificates();
  const apiPorts = await portsOf(https, options.apiServers ?? 1);
  const onAdvance = skipIdle === undefined ? hintAtSkipIdle : undefined;
  const virtualTime = time === 'virtual' ? new VirtualTime(start, { skipIdle, onAdvance }) : undefined;
  const timers = virtualTime ?? new SystemTimers();
  const etcd =
    (options.storage ?? testStorage()) === 'etcd'
      ? await EtcdCluster.start({ data: await etcdDataOn(disks) })
      : undefined;
  const plans = planTestCluster(options, {
    nodes,
    certificates,
    apiPorts,
    root: realNodes?.root,
    ...(etcd && { etcd: { endpoints: etcd.endpoints, prefix: '' } }),
  });
  const unused = unusedSettingsError(
    given,
    plans.map(({ service }) => service),
  );
  if (unused) {
    await etcd?.close();
    throw unused;
  }
  const broker =
    bus === 'memory'
      ? memoryBroker(timers)
      : await natsBroker(
          testClusterName,
          nodes,
          { ...virtualHost({ seed }), clock: new SystemClock(), timers },
          etcd && 'apiserver',
          busServices(plans),
          certificates.broker,
        );
  const cluster = new TestCluster({
    plans,
    recordingDirectory: options.recordingDirectory,
    recorder: { ...options.settings?.recorder },
    certificates,
    seed,
    time: virtualTime,
    realTime: virtualTime ? undefined : new AdjustableTime(start),
    options,
    startAnother: startCluster,
    patience,
    keep,
    localPods,
    realNodes,
    broker,
    etcd,
    bus: await broker.connect('orrery'),
    disks,
    apiPorts,
    kubeconfig:
      apiPorts.length === 0
        ? undefined
        : kubeconfig({
            cluster: 'test',
            server: `https://127.0.0.1:${apiPorts[0]}`,
            certificateAuthority: certificates.authority.certificate,
            user: 'kubernetes-admin',
            ...certificates.admin,
          }),
  });
  try {
    await cluster.startAll();
  } catch (error) {
    await cluster.close();
    throw error;
  }
  return cluster;
}

/** Where a cluster keeps its objects unless its options say: so that the tests of the API can be run a second time on another storage. */
export function testStorage(): 'orrery' | 'etcd' {
  const name = process.env.ORRERY_TEST_STORAGE ?? 'orrery';
  if (name !== 'orrery' && name !== 'etcd') throw new Error(`ORRERY_TEST_STORAGE is orrery or etcd, not "${name}"`);
  return name;
}

/** HTTPS ports of the API servers. */
async function portsOf(https: TestClusterOptions['https'], apiServers: number): Promise<number[]> {
  if (https === undefined || https === false) return [];
  const ports = https === true ? [] : [https.apiPort];
  while (ports.length < apiServers) ports.push(await freePort());
  return ports;
}
