import { isConflict, Node, TokenReview } from '@orrery/api/objects';
import { type ClusterSpec, sharedKeysOf } from '@orrery/cluster';
import { errorMessage, type Processes } from '@orrery/runtime';
import type { ClusterNetwork } from '@orrery/service';
import { ownServer, type ServerList } from '../../data-directory/server-list.ts';
import { checkNodeName } from '../../options/join-flags.ts';
import { serverGroup } from '../node-bootstrap/bootstrap-token.ts';
import { JoinError } from '../node-bootstrap/join-error.ts';
import { nodeAddressProblem } from '../node-bootstrap/node-address-rules.ts';
import { closedPorts } from './join-ports.driver.ts';
import { admissionProblem, changeUnderWay, natsProblem, withApplicant } from './membership-rules.ts';
import { natsNameOf } from './server-placement.ts';
import type { Admission, AdmissionRequest } from './server-requests.ts';
import type { ServerRoster } from './server-roster.ts';
import { offerOf } from './shared-spec.ts';

export interface AdmittingServer {
  readonly network: ClusterNetwork;
  readonly processes: Processes;
  readonly spec: ClusterSpec;
}

/** Lists a host as a joining server, and gives it the cluster's keys and specification. Throws why it does not. */
export async function admitServer(
  roster: ServerRoster,
  server: AdmittingServer,
  request: AdmissionRequest,
): Promise<Admission> {
  const { host, certificates } = roster.parts;
  const nowMs = host.clock.now();
  await checkToken(roster, String(request.token));
  checkNodeName(request.node);
  rejectIf(nodeAddressProblem([request.address], { ...server.network, ipv6: undefined }));
  const offer = offerOf(server.spec);
  const ownName = ownServer(roster.note)?.node ?? '';
  rejectIf(natsProblem((await server.processes.run('nats-server', ['--version'])).stdout, ownName));
  const checked = await roster.read();
  const { items } = await roster.api.list(Node);
  const nodes = new Map(
    items.map(({ metadata, status }) => [metadata.name, (status.addresses ?? []).map(({ address }) => address)]),
  );
  rejectIf(admissionProblem(request, { list: checked, nodes, nowMs }));
  if (request.isDryRun) return offer;
  const closed = await closedPorts(request.address, offer.spec.port);
  if (closed.length > 0)
    throw new JoinError(
      `${ownName} cannot connect to ${request.address} on TCP port ${closed.join(', ')}; open that in the firewall`,
    );
  const isOwn = ({ joinId }: ServerList['servers'][number]) => joinId === request.joinId;
  const obstacle = checked.servers.some(isOwn) ? undefined : await obstacleTo(roster, checked);
  if (obstacle) return { ...offer, obstacle };
  const list = await roster
    .change((now) => (now.generation === checked.generation ? withApplicant(now, request, host.ids.uuid()) : now))
    .catch((error: unknown) => (isConflict(error) ? checked : Promise.reject(error)));
  const number = list.servers.find(isOwn)?.number;
  if (number === undefined) return { ...offer, obstacle: 'another server is joining or leaving' };
  return { ...offer, grant: { keys: sharedKeysOf(certificates()), note: { number, list } } };
}

async function checkToken({ api }: ServerRoster, token: string): Promise<void> {
  const cure = 'orrery token create --control-plane, on a server, prints a new join command';
  const { status } = await api.create(TokenReview, { metadata: {}, spec: { token } });
  const { username = '', groups = [] } = (status.authenticated && status.user) || {};
  if (username !== `system:bootstrap:${token.slice(0, 6)}`)
    throw new JoinError(`the token is unknown or has expired; ${cure}`);
  if (!groups.includes(serverGroup)) throw new JoinError(`the token admits only workers; ${cure}`);
}

/** Each server gets a replica of every stream, and JetStream places none while a server is down. */
async function obstacleTo(roster: ServerRoster, { servers }: ServerList): Promise<string | undefined> {
  const busy = changeUnderWay(servers);
  if (busy) return busy;
  const healthy = await roster.healthy();
  const down = servers.find(({ number }) => !healthy.includes(number));
  if (down) return `the server ${down.node} is down; start it, or run orrery host remove ${down.node}`;
  return roster.parts.launcher.natsPeers?.checkReplicated(healthy.map(natsNameOf)).then(() => undefined, errorMessage);
}

function rejectIf(problem: string | undefined): void {
  if (problem) throw new JoinError(problem);
}
