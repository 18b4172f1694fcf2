import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { ClusterLauncher, type ClusterSpec, completeNodes, Readiness, unresponsiveLimit } from '@orrery/cluster';
import { type HelperProcesses, type Host, type Milliseconds, nextBackoffDelay, sleepOrStop } from '@orrery/runtime';
import type { Part } from '@orrery/service';
import { keptSpec } from '../data-directory/earlier-defaults.ts';
import { readRecord, updateRecord } from '../data-directory/record-file.driver.ts';
import { marking } from '../data-directory/stored-spec.driver.ts';
import type { ResolvedOptions } from '../options/up-options.ts';
import { becomeLauncher } from './become-launcher.driver.ts';
import { adminSocket, awaitingReadiness, hostApi, progressReports, supervisedServices } from './common-parts.driver.ts';
import { tellParent } from './launcher-messages.ts';
import { ApiServers } from './node-bootstrap/api-servers.ts';
import { awaitCluster } from './node-bootstrap/await-cluster.driver.ts';
import { JoinError } from './node-bootstrap/join-error.ts';
import type { NodeFacts } from './node-bootstrap/join-objects.ts';
import { addressesTowards, checkNodeAddresses } from './node-bootstrap/node-addresses.driver.ts';
import {
  kubeconfigOf,
  type NodeCredentials,
  readCredentials,
  renewedCredentials,
  writeCredentials,
} from './node-bootstrap/node-credentials.ts';
import { logShippingOf, planNode } from './node-bootstrap/plan-node.ts';
import { clockSkewOf, skewWarnings } from './node-bootstrap/skew-warnings.driver.ts';
import { checkProxyMode, prepareHost } from './prepare-server.driver.ts';
import { runningCluster, runParts } from './running-cluster.driver.ts';

/** Between two looks at the machine's address and the age of its certificates; doubled after each failure, which may have left a request in the API. */
const lookInterval: Milliseconds = 3_000;
const lookIntervalMax: Milliseconds = 60_000;
/** Leads through the node's load balancer, whose port changes with each start. */
const servicesKubeconfig = 'run/kubeconfig';

/** Runs the services of a joined machine until it is asked to stop. Without `nodeIps` the node follows the machine's address. */
export async function runWorker(root: string, spec: ClusterSpec, helper: HelperProcesses | undefined): Promise<void> {
  const own = await becomeLauncher(root, helper);
  const { parts, disk, startedAt, exit } = own;
  const { host, childProcesses } = parts;
  const layout = { ...parts.layout, kubeconfig: join(root, servicesKubeconfig) };
  const stored = await readCredentials(disk);
  if (!stored) throw new JoinError(`${root} contains no node; orrery join creates one`);
  const servers = new ApiServers(stored, disk, host, parts.processId);
  await servers.start();
  const identify = async (known: NodeCredentials, { network }: NodeFacts) => {
    const addresses = spec.nodeIps ?? (await addressesTowards(network));
    checkNodeAddresses(addresses, network);
    const credentials = await renewedCredentials(known, addresses, servers.url, host);
    if (!isDeepStrictEqual(credentials, known)) await writeCredentials(disk, credentials);
    return { credentials, addresses };
  };
  const reach = async () => {
    const facts = await servers.readFacts(stored);
    await checkProxyMode(facts.proxyMode, childProcesses);
    return { facts, identity: await identify(stored, facts) };
  };
  const { facts, identity } = await awaitCluster(reach, layout.adminSocket, host, exit);
  let current = identity;
  servers
    .watch(() => current.credentials)
    .catch((error: unknown) => host.logger.error('API servers not watched', { error }));
  await warnOfSkew(servers.url, stored, facts, host);
  const logCollector = logShippingOf(spec, facts);
  // Only servers of 0.5.0 leave it open, and their cluster keeps the host's files through its upgrade.
  const hostPaths = keptSpec(readRecord(root)).hostPaths ?? facts.hostPaths ?? 'host';
  const prepare = async ({ credentials, addresses }: typeof identity) => {
    await disk.writeFile(servicesKubeconfig, kubeconfigOf({ ...credentials, server: servers.url }));
    return planNode({ ...facts, hostPaths }, credentials, addresses, layout, logCollector);
  };
  const plans = await prepare(current);
  // For `orrery down`, which takes the node away, and `orrery upgrade`, which starts it again.
  const { ipv6, cni } = facts.network;
  const node = { containers: 'runc', nodes: 1, dualStack: ipv6 !== undefined, cni };
  const resolved = { ...spec, ...node, joined: { server: stored.server, node: stored.node } } as ResolvedOptions;
  await updateRecord(root, { ...marking(undefined, readRecord(root)), resolved, next: undefined });
  await prepareHost(root, facts.network, childProcesses);

  const { processes = false } = spec;
  const bus = processes ? 'nats' : 'memory';
  const unresponsiveMax = unresponsiveLimit(facts.restartUnresponsive);
  const launcher = new ClusterLauncher({ ...parts, plans, bus, processes, unresponsiveMax, isWorker: true });
  const follow = async (): Promise<void> => {
    const next = await identify(current.credentials, facts);
    if (isDeepStrictEqual(next, current)) return;
    host.logger.info("the node's address or certificates have changed");
    servers.closeConnections();
    await launcher.restart((await prepare(next)).filter(({ service }) => service !== 'container-runtime'));
    current = next;
  };
  const nodes = completeNodes({ nodes: [stored.node], without: facts.without, cni: facts.network.cni });
  const readiness = new Readiness(launcher, host, { nodes, startedAt, kubeconfig: layout.kubeconfig });
  const cluster = runningCluster(own, { layout, launcher, readiness });

  await runParts(cluster, {
    'admin socket': adminSocket(cluster),
    'host API': hostApi(cluster, () => current.credentials),
    'progress reports': progressReports(cluster),
    services: supervisedServices(cluster),
    'node identity': repeating(follow, host),
    started: cluster.started,
    'metrics endpoint': cluster.scrapes,
    readiness: awaitingReadiness(cluster),
  });
}

function repeating(look: () => Promise<void>, { timers, logger }: Host): Part {
  const stopping = new AbortController();
  const { signal } = stopping;
  const run = async (): Promise<void> => {
    for (let delay = lookInterval; await sleepOrStop(timers, delay, signal).then(() => !signal.aborted);) {
      try {
        await look();
        delay = lookInterval;
      } catch (error) {
        logger.warn("the node's address and certificates are not up to date", { error });
        delay = nextBackoffDelay(delay, lookIntervalMax);
      }
    }
  };
  return { start: () => void run(), stop: () => stopping.abort() };
}

async function warnOfSkew(
  server: string,
  { authority }: NodeCredentials,
  facts: NodeFacts,
  { logger }: Host,
): Promise<void> {
  const clockSkew = await clockSkewOf(server, authority).catch((error: unknown) => {
    logger.warn("the clock was not compared with the cluster's", { error });
    return 0;
  });
  for (const warning of skewWarnings(clockSkew, facts.protocolVersion)) {
    logger.warn('this host differs from its cluster', { warning });
    tellParent({ warning });
  }
}
