import { mkdirSync } from 'node:fs';
import { hostname } from 'node:os';
import { Node } from '@orrery/api/objects';
import {
  type ClusterSpec,
  type FlagValues,
  flagsOfSpec,
  flagWords,
  logChoice,
  specOfFlags,
  UsageError,
} from '@orrery/cluster';
import { FileDisk, SystemTimers } from '@orrery/runtime';
import { within } from '../../channels/admin/wait-timeout.ts';
import type { Call, Values } from '../../command-line/command.ts';
import { timeoutOf } from '../../command-line/timeout-flag.ts';
import { chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { lastStart } from '../../data-directory/last-start.driver.ts';
import { keepPrivate } from '../../data-directory/private-files.driver.ts';
import { readServerNote } from '../../data-directory/server-note.driver.ts';
import { launchCommand } from '../../drivers/native/launch.driver.ts';
import { hostChecks, obstaclesTo, problemAndFix } from '../../host/host-checks.ts';
import { hostFacts } from '../../host/host-facts.driver.ts';
import { discoverAuthority, withApi } from '../../launcher/node-bootstrap/cluster-discovery.ts';
import { JoinError } from '../../launcher/node-bootstrap/join-error.ts';
import {
  accessOf,
  type NodeCredentials,
  readCredentials,
  requestCertificate,
  writeCredentials,
} from '../../launcher/node-bootstrap/node-credentials.ts';
import { ensureExampleImages } from '../../nodes/images/example-images.ts';
import { checkNodeName, invitationOf, type joinFlags, nodeFlags, serverUrl } from '../../options/join-flags.ts';
import { checkVacant } from '../up/vacancy.driver.ts';
import { withForeground } from '../up/with-foreground.ts';
import { enrollServer, startServer } from './join-server.driver.ts';

export function join(call: Call<typeof joinFlags>): Promise<void> {
  return withForeground(call, chosenCluster(call.values).root, joinHost);
}

/** Makes this machine a node of a cluster elsewhere, in the background, and waits until it is Ready. */
async function joinHost(call: Call<typeof joinFlags>): Promise<void> {
  const {
    values,
    operands: [address = ''],
    terminal,
  } = call;
  const server = serverUrl(address);
  const timeoutMs = timeoutOf(values);
  const spec = nodeSpecOf(values);
  // Before the token is used.
  logChoice(spec);
  const place = chosenCluster(values);
  const { root } = place;
  if (readServerNote(root)) return startServer(call, server, spec);
  const disk = new FileDisk(root);
  const known = await readCredentials(disk);
  const node = values['node-name'] ?? known?.node ?? hostname().toLowerCase().replace(/\..*/, '');
  checkNodeName(node);
  await checkVacant(place, false);
  if (known ? known.node !== node || values['control-plane'] : lastStart(root)) {
    throw new UsageError(
      `${root} contains ${known ? `the node ${known.node}` : 'a cluster'}; choose another directory with --data`,
    );
  }
  const checks = hostChecks(hostFacts(root));
  const needsNats = values.processes || values['control-plane'];
  const obstacles = [...obstaclesTo('containers', checks), ...(needsNats ? obstaclesTo('nats', checks) : [])].map(
    problemAndFix,
  );
  if (obstacles.length > 0) throw new UsageError(obstacles.join('\n'));
  if (values['control-plane']) {
    const enrolling = enrollServer(root, server, { ...invitationOf(values), node, own: spec }, terminal);
    await within(enrolling, `${server} to admit the server ${node}`, timeoutMs, new SystemTimers());
    return startServer(call, server, {});
  }

  const admission = credentialsFor(server, node, known, values);
  const credentials = await within(admission, `${server} to admit the node ${node}`, timeoutMs, new SystemTimers());
  await keepPrivate(root);
  await writeCredentials(disk, credentials);
  mkdirSync(place.logs, { recursive: true, mode: 0o700 });
  await ensureExampleImages(place);
  const deadline = { timeoutMs, awaited: 'the node to be Ready; its services keep trying until orrery down' };
  const pid = await launchCommand(place, ['run-node', ...flagWords(flagsOfSpec(spec))], deadline, terminal);
  terminal.result(
    { node, server, data: root, pid },
    `this host is the node ${node} of ${server}; its data is in ${root}`,
  );
}

/** What a host chooses for itself. It takes the rest of the specification from the cluster. */
function nodeSpecOf(values: FlagValues): ClusterSpec {
  return specOfFlags(Object.fromEntries(Object.keys(nodeFlags).map((flag) => [flag, values[flag]])));
}

async function credentialsFor(
  server: string,
  node: string,
  known: NodeCredentials | undefined,
  values: Values<typeof joinFlags>,
): Promise<NodeCredentials> {
  const credentials =
    known && values.token === undefined ? { ...known, server } : await bootstrap(server, node, values);
  if (known?.authority !== credentials.authority) await checkNameIsFree(credentials);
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
