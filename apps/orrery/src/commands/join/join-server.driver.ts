import { lookup } from 'node:dns/promises';
import { storedVersion } from '@orrery/api/basics';
import { PROTOCOL_VERSION } from '@orrery/bus';
import {
  type ClusterSpec,
  clusterLayout,
  flagsOfSpec,
  networkOf,
  storeSharedKeys,
  UsageError,
  withAbsolutePaths,
} from '@orrery/cluster';
import { FileDisk, SystemTimers, systemIds, systemProcesses } from '@orrery/runtime';
import { askAdmin, isRunning, NotRunningError } from '../../channels/admin/admin-socket.driver.ts';
import { within } from '../../channels/admin/wait-timeout.ts';
import { hostApiPort } from '../../channels/hosts/host-ports.ts';
import { remoteLauncher } from '../../channels/hosts/other-host.driver.ts';
import type { Call } from '../../command-line/command.ts';
import { timeoutOf } from '../../command-line/option-values.ts';
import { joinedSpec } from '../../data-directory/earlier-defaults.ts';
import { chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { readRecord, updateRecord } from '../../data-directory/record-file.driver.ts';
import { ownServer } from '../../data-directory/server-list.ts';
import { marking, writeOwnConfig } from '../../data-directory/stored-spec.driver.ts';
import { isRepeat } from '../../drivers/create-cluster.driver.ts';
import { discoverAuthority } from '../../launcher/node-bootstrap/cluster-discovery.ts';
import { JoinError } from '../../launcher/node-bootstrap/join-error.ts';
import { addressesTowards, checkNodeAddresses } from '../../launcher/node-bootstrap/node-addresses.driver.ts';
import { checkCopiedSpec, withReloadedFiles } from '../../launcher/servers/copied-spec.driver.ts';
import { withPortsOpen } from '../../launcher/servers/join-ports.driver.ts';
import { natsProblem } from '../../launcher/servers/membership-rules.ts';
import type { Admission } from '../../launcher/servers/server-requests.ts';
import type { joinFlags } from '../../options/join-flags.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { upAsStep } from '../up/up-command.driver.ts';

export const joinIdFile = 'join-id';
const retryDelayMs = 1_000;

interface Application {
  readonly token: string;
  readonly hash: string;
  readonly node: string;
  readonly joinId: string;
  /** What this host chooses for itself. */
  readonly own: ClusterSpec;
}

/** Trades a token for the cluster's keys and specification, and makes `root` a server's data directory. All checks come before the cluster changes. */
export async function enrollServer(
  root: string,
  server: string,
  { token, hash, node, joinId, own }: Application,
  terminal: Terminal,
): Promise<void> {
  await checkNats();
  const authority = await discoverAuthority(server, hash, new SystemTimers());
  const { address: peer } = await lookup(new URL(server).hostname, 4);
  const addressesFor = async (spec: ClusterSpec) => {
    const network = networkOf(
      { ...spec, cni: undefined, containers: 'runc', nodes: [node], nodeIps: [peer] },
      clusterLayout(root),
    );
    return { network, nodeIps: own.nodeIps ?? (await addressesTowards(network)) };
  };
  const [address = ''] = (await addressesFor({})).nodeIps;
  const applicant = { token, node, address, joinId, protocolVersion: PROTOCOL_VERSION };
  const target = remoteLauncher({ node: 'the server', address: peer, isServer: true }, authority);
  const ask = (isDryRun: boolean) =>
    askAdmin(target, ['admit', { ...applicant, isDryRun, nowMs: Date.now() }]).catch(explainClosedPort);

  const { spec, paths, warnings } = await ask(true);
  for (const warning of warnings) terminal.warn(warning);
  const { network, nodeIps } = await addressesFor(spec);
  checkNodeAddresses(nodeIps, network);
  checkCopiedSpec(spec);
  const { keys, note } = await withPortsOpen(address, spec.port, () => untilGranted(() => ask(false), terminal));
  await storeSharedKeys(new FileDisk(root), keys);
  const copied = await withReloadedFiles(root, { spec: joinedSpec(spec, nodeIps), paths }, terminal);
  await writeOwnConfig(root, { ...copied, ...withAbsolutePaths(own, '.'), nodeIps, nodeNames: [node] });
  await updateRecord(root, { ...marking(storedVersion(spec)), server: note });
}

/** A server is started as any cluster is. The launcher of an interrupted join may still be running. */
export async function startServer(
  { values, terminal }: Call<typeof joinFlags>,
  server: string,
  own: ClusterSpec,
): Promise<void> {
  const { root, adminSocket, kubeconfig } = chosenCluster(values);
  const note = readRecord(root).server;
  const node = note && ownServer(note)?.node;
  if (node && (values['node-name'] ?? node) !== node)
    throw new UsageError(`${root} contains the server ${node}; choose another directory with --data`);
  if (!isRepeat(root) && (await isRunning(adminSocket))) {
    await within(askAdmin(adminSocket, ['ready']), 'the server to be ready', timeoutOf(values), new SystemTimers());
  } else {
    await upAsStep({ data: root, timeout: values.timeout, ...flagsOfSpec(own) }, terminal);
  }
  terminal.result(
    { node, server, data: root, kubeconfig },
    `this host is the server ${node} of ${server}; its data is in ${root}`,
  );
  if (note?.list.servers.length === 2) terminal.warn('two servers tolerate no failure; join a third');
}

async function checkNats(): Promise<void> {
  const problem = natsProblem((await systemProcesses.run('nats-server', ['--version'])).stdout, 'this host');
  if (problem) throw new JoinError(problem);
}

/** It outlasts a join that fails, which the cluster may have listed. */
export async function joinIdOf(root: string): Promise<string> {
  const disk = new FileDisk(root);
  const id = (await disk.readFile(joinIdFile)) ?? Buffer.from(systemIds.uuid());
  await disk.writeFile(joinIdFile, id);
  return Buffer.from(id).toString();
}

async function untilGranted(
  ask: () => Promise<Admission>,
  terminal: Terminal,
): Promise<NonNullable<Admission['grant']>> {
  for (let reported: string | undefined; ; await new SystemTimers().sleep(retryDelayMs)) {
    const { grant, obstacle } = await ask();
    if (grant) return grant;
    if (obstacle !== reported) terminal.note(`waiting: ${obstacle}`);
    reported = obstacle;
  }
}

function explainClosedPort(cause: unknown): never {
  if (!(cause instanceof NotRunningError)) throw cause;
  throw new JoinError(
    `${cause.message}; open TCP port ${hostApiPort} in its firewall. It must be a server, not a load balancer`,
    { cause },
  );
}
