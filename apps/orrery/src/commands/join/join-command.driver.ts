import { hostname } from 'node:os';
import { Node } from '@orrery/api/objects';
import { flagsOfSpec, logChoice, UsageError } from '@orrery/cluster';
import { textOf } from '@orrery/cluster/user-files';
import { FileDisk, SystemTimers, unlessAborted } from '@orrery/runtime';
import { within } from '../../channels/admin/wait-timeout.ts';
import type { Call, Values } from '../../command-line/command.ts';
import { timeoutOf } from '../../command-line/option-values.ts';
import { chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { readRecord } from '../../data-directory/record-file.driver.ts';
import { createCluster, vacate } from '../../drivers/create-cluster.driver.ts';
import { launch } from '../../drivers/native/launch.driver.ts';
import { hostChecks, obstaclesTo, problemAndFix } from '../../host/host-checks.ts';
import { hostFacts } from '../../host/host-facts.driver.ts';
import { authorityHash, discoverAuthority, withApi } from '../../launcher/node-bootstrap/cluster-discovery.ts';
import { JoinError } from '../../launcher/node-bootstrap/join-error.ts';
import {
  accessOf,
  type NodeCredentials,
  readCredentials,
  requestCertificate,
  writeCredentials,
} from '../../launcher/node-bootstrap/node-credentials.ts';
import { ensureExampleImages } from '../../nodes/images/prepare-images.ts';
import { checkNodeName, invitationOf, type joinFlags, nodeSpecOf, serverUrl } from '../../options/join-flags.ts';
import { withForeground } from '../up/stay-with-cluster.driver.ts';
import { checkVacant } from '../up/vacancy.driver.ts';
import { enrollServer, joinIdFile, joinIdOf, startServer } from './join-server.driver.ts';

export function join(call: Call<typeof joinFlags>): Promise<void> {
  const values = { ...call.values, token: tokenOf(call.values) };
  // The launcher and its services have no use for it.
  delete process.env.ORRERY_JOIN_TOKEN;
  return withForeground({ ...call, values }, chosenCluster(values).root, joinHost);
}

function tokenOf({ token, 'token-file': file }: Values<typeof joinFlags>): string | undefined {
  if (file === undefined) return token ?? (process.env.ORRERY_JOIN_TOKEN || undefined);
  if (token !== undefined) throw new UsageError('--token and --token-file exclude each other');
  return textOf(file).trim();
}

/** Makes this machine a node of a cluster elsewhere, in the background, and waits until it is Ready. */
async function joinHost(call: Call<typeof joinFlags>): Promise<void> {
  const { values, operands, terminal } = call;
  const server = serverUrl(operands[0] ?? '');
  const timeoutMs = timeoutOf(values);
  const place = chosenCluster(values);
  const { root } = place;
  const found = await vacate(root, 'join', terminal);
  const { resolved, server: note, docker } = readRecord(root);
  const earlier = values['same-config'] && resolved?.joined ? nodeSpecOf(flagsOfSpec(resolved)) : {};
  const spec = { ...earlier, ...nodeSpecOf(values) };
  // Before the token is used.
  logChoice(spec);
  if (note) return startServer(call, server, spec);
  const disk = new FileDisk(root);
  const known = await readCredentials(disk);
  const node = values['node-name'] ?? known?.node ?? hostname().toLowerCase().replace(/\..*/, '');
  checkNodeName(node);
  await checkVacant(place, false);
  const hasCluster = resolved !== undefined || docker !== undefined || found.includes('services');
  if (known && (known.node !== node || values['control-plane'])) throw occupied(root, `the node ${known.node}`);
  if (!known && hasCluster) throw occupied(root, 'a cluster');
  checkHost(root, values.processes || values['control-plane']);
  const inTime = <T>(role: string, admission: Promise<T>, signal?: AbortSignal) =>
    unlessAborted(within(admission, `${server} to admit the ${role} ${node}`, timeoutMs, new SystemTimers()), signal);
  if (values['control-plane']) {
    const application = { ...invitationOf(values), node, own: spec, joinId: await joinIdOf(root) };
    const fill = (signal: AbortSignal) => inTime('server', enrollServer(root, server, application, terminal), signal);
    await createCluster(place, { way: 'join', found: [...found, joinIdFile], fill }, terminal);
    return startServer(call, server, {});
  }
  const admit = async (signal?: AbortSignal) =>
    writeCredentials(disk, await inTime('node', credentialsFor(server, node, known, values), signal));
  const start = async () => {
    if (known) await admit();
    await ensureExampleImages(place);
    const deadline = { timeoutMs, awaited: 'the node to be Ready; its services keep trying until orrery down' };
    return launch(place, { spec, isWorker: true }, deadline, terminal);
  };
  const steps = { fill: known ? undefined : admit, launch: start, afterFailure: 'keepTrying' } as const;
  const pid = await createCluster(place, { way: 'join', found, timeoutMs, ...steps }, terminal);
  terminal.result(
    { node, server, data: root, pid },
    `this host is the node ${node} of ${server}; its data is in ${root}`,
  );
}

function occupied(root: string, content: string): UsageError {
  return new UsageError(`${root} contains ${content}; choose another directory with --data`);
}

function checkHost(root: string, needsNats: boolean): void {
  const checks = hostChecks(hostFacts(root));
  const obstacles = obstaclesTo('containers', checks).concat(needsNats ? obstaclesTo('nats', checks) : []);
  if (obstacles.length > 0) throw new UsageError(obstacles.map(problemAndFix).join('\n'));
}

async function credentialsFor(
  server: string,
  node: string,
  known: NodeCredentials | undefined,
  values: Values<typeof joinFlags>,
): Promise<NodeCredentials> {
  const credentials =
    known && values.token === undefined ? { ...known, server } : await bootstrap(server, node, values);
  if (!known || authorityHash(known.authority) !== authorityHash(credentials.authority))
    await checkNameIsFree(credentials);
  return credentials;
}

/** Trades the token for the node's own certificate. */
async function bootstrap(server: string, node: string, values: Values<typeof joinFlags>): Promise<NodeCredentials> {
  const { token, hash } = invitationOf(values);
  const timers = new SystemTimers();
  const authority = await discoverAuthority(server, hash, timers);
  const client = await requestCertificate(
    { server, certificateAuthority: authority, bearerToken: token },
    timers,
    node,
  );
  return { server, authority, node, client };
}

async function checkNameIsFree(credentials: NodeCredentials): Promise<void> {
  const { node: name } = credentials;
  if (await withApi(accessOf(credentials), new SystemTimers(), (api) => api.get(Node, { namespace: '', name }))) {
    throw new JoinError(
      `the cluster has a node ${name} already; run orrery host remove ${name} on a server, or choose another with --node-name`,
    );
  }
}
