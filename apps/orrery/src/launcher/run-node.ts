import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { ClusterLauncher, type ClusterSpec, completeNodes, Readiness } from '@orrery/cluster';
import {
  type Disk,
  type HelperProcesses,
  type Host,
  type Milliseconds,
  nextBackoffDelay,
  releaseMemoryWhenIdle,
} from '@orrery/runtime';
import { dropInheritedPermissions } from '../data-directory/inherited-permissions.driver.ts';
import type { LastStart } from '../data-directory/last-start.driver.ts';
import { becomeLauncher } from './become-launcher.driver.ts';
import { checkProxyMode } from './choices/proxy-choice.ts';
import { tellParent } from './launcher-messages.ts';
import { prepareMachineNetwork } from './machine-network/machine-network.driver.ts';
import { ApiServers } from './node-bootstrap/api-servers.ts';
import { awaitCluster } from './node-bootstrap/await-cluster.driver.ts';
import { clockSkewOf } from './node-bootstrap/clock-skew.driver.ts';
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
import { skewWarnings } from './node-bootstrap/skew-warnings.ts';
import { serveUntilStopped } from './serve-until-stopped.driver.ts';

/** Between two looks at the machine's address and the age of its certificates; doubled after each failure, which may have left a request in the API. */
const lookInterval: Milliseconds = 3_000;
const lookIntervalMax: Milliseconds = 60_000;
/** Leads through the node's load balancer, whose port changes with each start. */
const servicesKubeconfig = 'run/kubeconfig';

/** Runs the services of a joined machine until it is asked to stop. Without `nodeIps` the node follows the machine's address. */
export async function runNode(root: string, own: ClusterSpec, helper: HelperProcesses | undefined): Promise<void> {
  const { parts, disk, lock, startedAt, exit } = await becomeLauncher(root, helper);
  const { host, childProcesses } = parts;
  const layout = { ...parts.layout, kubeconfig: join(root, servicesKubeconfig) };
  const stored = await readCredentials(disk);
  if (!stored) throw new JoinError(`${root} contains no node; orrery join creates one`);
  const servers = new ApiServers(stored, disk, host, parts.processId);
  await servers.start();
  const identify = async (known: NodeCredentials, { network }: NodeFacts) => {
    const addresses = own.nodeIps ?? (await addressesTowards(network));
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
  const logCollector = logShippingOf(own, facts);
  const prepare = async ({ credentials, addresses }: typeof identity) => {
    await disk.writeFile(servicesKubeconfig, kubeconfigOf({ ...credentials, server: servers.url }));
    return planNode(facts, credentials, addresses, layout, logCollector);
  };
  const plans = await prepare(current);
  await noteStart(disk, stored, facts, own);
  const warning = await dropInheritedPermissions(root, childProcesses);
  if (warning) tellParent({ warning });
  await prepareMachineNetwork(childProcesses, root, facts.network);

  const { processes = false } = own;
  const bus = processes ? 'nats' : 'memory';
  const launcher = new ClusterLauncher({ ...parts, plans, bus, processes, isWorker: true });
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
  const hostApi = { credentials: () => current.credentials };
  releaseMemoryWhenIdle(host.timers, host.logger);
  const afterStart = async () => repeat(follow, host);
  await exit(await serveUntilStopped(launcher, readiness, layout, lock, host, afterStart, { hostApi }));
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

/** Tells `orrery down` what it has to take away, and `orrery upgrade` what to start again. */
function noteStart(
  disk: Disk,
  { server, node }: NodeCredentials,
  { network: { ipv6, cni } }: NodeFacts,
  own: ClusterSpec,
): Promise<void> {
  const start: LastStart = {
    containers: 'runc',
    nodes: 1,
    dualStack: ipv6 !== undefined,
    cni,
    joined: { server, node },
  };
  return disk.writeFile('cluster.json', Buffer.from(`${JSON.stringify({ ...own, ...start })}\n`));
}

/** Until the process ends. */
function repeat(look: () => Promise<void>, host: Host, pause = lookInterval): void {
  host.timers.after(pause, () => {
    look().then(
      () => repeat(look, host),
      (error: unknown) => {
        host.logger.warn("the node's address and certificates are not up to date", { error });
        repeat(look, host, nextBackoffDelay(pause, lookIntervalMax));
      },
    );
  });
}
