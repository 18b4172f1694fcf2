import { isDeepStrictEqual } from 'node:util';
import { ConfigMap } from '@orrery/api/objects';
import { ClusterLauncher, type ClusterSpec, completeNodes, logChoice, logFields, Readiness } from '@orrery/cluster';
import { type Disk, type HelperProcesses, type Host, type Milliseconds, nextBackoffDelay } from '@orrery/runtime';
import type { LastStart } from '../clusters/last-start.driver.ts';
import { dropInheritedPermissions } from '../data-folder/inherited-permissions.driver.ts';
import { becomeLauncher } from './become-launcher.driver.ts';
import { checkProxyMode } from './choices/proxy-choice.ts';
import { tellParent } from './launcher-messages.ts';
import { prepareMachineNetwork } from './machine-network/machine-network.driver.ts';
import { withApi } from './node-bootstrap/cluster-discovery.ts';
import { JoinError } from './node-bootstrap/join-error.ts';
import { type NodeFacts, nodeFactsKey } from './node-bootstrap/join-objects.ts';
import { addressesTowards, checkNodeAddresses } from './node-bootstrap/node-addresses.driver.ts';
import {
  accessOf,
  type NodeCredentials,
  readCredentials,
  renewedCredentials,
  writeCredentials,
} from './node-bootstrap/node-credentials.ts';
import { planNode } from './node-bootstrap/plan-node.ts';
import { serveUntilStopped } from './serve-until-stopped.driver.ts';

/** Between two looks at the machine's address and the age of its certificates; doubled after each failure, which may have left a request in the API. */
const lookInterval: Milliseconds = 3_000;
const lookIntervalMax: Milliseconds = 60_000;

/** Runs the services of a joined machine in this process until it is asked to stop. Without `nodeIps` the node follows the machine's address. */
export async function runNode(root: string, { nodeIps, ...logs }: ClusterSpec, helper: HelperProcesses): Promise<void> {
  const { parts, disk, lock, startedAt, exit } = await becomeLauncher(root, helper);
  const { layout, host } = parts;
  const stored = await readCredentials(disk);
  if (!stored) throw new JoinError(`${root} contains no node; orrery join creates one`);
  const facts = await readFacts(stored, host);
  await checkProxyMode(facts.proxyMode, helper);
  const logCollector = logFields.some((field) => field in logs) ? logChoice(logs) : undefined;
  const planned = async (known: NodeCredentials) => {
    const addresses = nodeIps ?? (await addressesTowards(facts.network));
    checkNodeAddresses(addresses, facts.network);
    const credentials = await renewedCredentials(known, addresses, host);
    if (!isDeepStrictEqual(credentials, known)) await writeCredentials(disk, credentials);
    return { credentials, plans: planNode(facts, credentials, addresses, layout, logCollector) };
  };
  let current = await planned(stored);
  await noteStart(disk, stored, facts, logs);
  const warning = await dropInheritedPermissions(root, helper);
  if (warning) tellParent({ warning });
  await prepareMachineNetwork(helper, root, facts.network);

  const launcher = new ClusterLauncher({ ...parts, plans: current.plans, bus: 'memory', processes: false });
  const follow = async (): Promise<void> => {
    const next = await planned(current.credentials);
    if (isDeepStrictEqual(next, current)) return;
    host.logger.info("the node's address or certificates have changed");
    await launcher.restart(next.plans.filter(({ service }) => service !== 'container-runtime'));
    current = next;
  };
  const nodes = completeNodes({ nodes: [stored.node], without: facts.without, cni: facts.network.cni });
  const readiness = new Readiness(launcher, host, { nodes, startedAt, kubeconfig: layout.kubeconfig });
  const hostApi = { credentials: () => current.credentials };
  await serveUntilStopped(launcher, readiness, layout, lock, host, async () => repeat(follow, host), { hostApi });
  await exit();
}

async function readFacts(credentials: NodeCredentials, { timers }: Host): Promise<NodeFacts> {
  const found = await withApi(accessOf(credentials), timers, (api) => api.get(ConfigMap, nodeFactsKey));
  if (!found?.data?.facts) throw new JoinError(`${credentials.server} has no ConfigMap ${nodeFactsKey.name}`);
  return JSON.parse(found.data.facts);
}

/** Tells `orrery down` what it has to take away, and `orrery upgrade` what to start again. */
function noteStart(
  disk: Disk,
  { server, node }: NodeCredentials,
  { network: { ipv6, cni } }: NodeFacts,
  logs: ClusterSpec,
): Promise<void> {
  const start: LastStart = {
    containers: 'runc',
    nodes: 1,
    dualStack: ipv6 !== undefined,
    cni,
    joined: { server, node },
  };
  return disk.writeFile('cluster.json', Buffer.from(`${JSON.stringify({ ...logs, ...start })}\n`));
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
