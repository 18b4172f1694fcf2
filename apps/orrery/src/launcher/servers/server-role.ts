import { Node } from '@orrery/api/objects';
import { clusterLayout, nameServersOf, nodeNames, startWithRetries } from '@orrery/cluster';
import type { Part } from '@orrery/service';
import { askAdmin } from '../../channels/admin/admin-socket.driver.ts';
import { AdminStream } from '../../channels/admin/admin-stream.driver.ts';
import { within } from '../../channels/admin/wait-timeout.ts';
import { clusterIdOf, ownServer, type Server, type ServerNote } from '../../data-directory/server-list.ts';
import { tellParent } from '../launcher-messages.ts';
import { admitMachines, nodeFactsOf } from '../node-bootstrap/admit-machines.ts';
import { withApi } from '../node-bootstrap/cluster-discovery.ts';
import { accessOf } from '../node-bootstrap/node-credentials.ts';
import { type AdmittingServer, admitServer } from './admit-server.ts';
import { MemberChange } from './member-change.ts';
import type { Admission, AdmissionRequest, RemovalLine, ServerReport, ServerRequest } from './server-requests.ts';
import { type RosterParts, ServerRoster } from './server-roster.ts';
import { fieldDigests } from './shared-spec.ts';

const cleanUpTimeoutMs = 30_000;
/** In a larger pool, each Raft entry and cached object would keep alive the messages to other hosts that were encoded beside it. */
const bufferPoolBytes = 1024;

interface ServerParts extends Omit<RosterParts, 'onChange'>, AdmittingServer {
  /** `undefined` while this has always been the only server. */
  readonly note: ServerNote | undefined;
  /** Those for which its API server's certificate holds. */
  apiNames(): readonly string[];
}

/** What the launcher of a cluster with `--node-ip` does as one of its servers. See docs/adr/0100. */
export class ServerRole implements Part {
  readonly fieldDigests: () => Record<string, string>;
  private readonly roster: ServerRoster;
  private readonly stopping = new AbortController();
  private hasStarted = false;
  private republish: (() => void) | undefined;

  constructor(private readonly parts: ServerParts) {
    this.fieldDigests = fieldDigests(parts.spec);
    const [node = ''] = nodeNames(1, parts.spec.nodeNames);
    const first = { number: 1, node, address: parts.network.gatewayIp, state: 'member' } as const;
    const { note = { number: 1, list: { generation: 1, lastNumber: 1, servers: [first] } } } = parts;
    const leave = (): void => void leaveCluster(this.roster, first, parts.spec.port ?? 6443);
    this.roster = new ServerRoster(
      { ...parts, onChange: (now) => (ownServer(now) ? this.republish?.() : leave()) },
      note,
    );
  }

  /** For the host API. */
  credentials() {
    const { authority, apiserver } = this.parts.certificates();
    return { authority: authority.certificate, serving: apiserver, clusterId: clusterIdOf(this.roster.note.list) };
  }

  admit(request: AdmissionRequest): Promise<Admission> {
    if (!this.hasStarted) throw new Error('this server is still starting; repeat the command, or name another server');
    return admitServer(this.roster, this.parts, request);
  }

  start(): void {
    Buffer.poolSize = bufferPoolBytes;
    this.roster.start();
  }

  /** Once the services run. On a new server, resolves when it is a full member. */
  async launched(): Promise<void> {
    await this.roster.launched();
    await startWithRetries(() => this.admitWorkers(), this.parts.host, this.stopping.signal);
    this.hasStarted = true;
    const report = (step: string): void => {
      this.parts.host.logger.info('joining the servers', { step });
      tellParent({ step });
    };
    await new MemberChange(this.roster, report, this.stopping.signal).completeJoin();
  }

  stop(): void {
    this.stopping.abort();
    this.roster.stop();
  }

  async respond(request: ServerRequest): Promise<ServerReport | AdminStream<RemovalLine>> {
    const { roster } = this;
    if (request.kind === 'remove')
      return new AdminStream<RemovalLine>(async ({ send, signal }) => {
        send(await new MemberChange(roster, send, signal).remove(request.node));
      });
    if (request.kind === 'adopt') await roster.adopt(request.list);
    return roster.report();
  }

  private async admitWorkers(): Promise<void> {
    const { launcher, host, spec, network, certificates, apiNames } = this.parts;
    const facts = nodeFactsOf(spec, { ...network, ...nameServersOf({ ...spec, containers: 'runc' }) }, host.logger);
    this.republish = await admitMachines({ bus: launcher.bus, subjects: launcher.subjects, host }, () => {
      const { list } = this.roster.note;
      return {
        facts,
        apiPort: spec.port ?? 6443,
        authority: certificates().authority.certificate,
        servers: list,
        apiNames: [...apiNames(), ...list.servers.map(({ address }) => address)],
      };
    });
  }
}

/** Stops a running server that learns of its removal, as at the end of a partition. It does not throw. */
async function leaveCluster(
  roster: ServerRoster,
  own: Pick<Server, 'node' | 'address'>,
  apiPort: number,
): Promise<void> {
  const { root, host } = roster.parts;
  const { logger, timers } = host;
  logger.error('this server was removed from its cluster, and stops');
  await within(unregister(roster, own, apiPort), 'the other servers', cleanUpTimeoutMs, timers).catch(
    (error: unknown) => logger.warn('its Node may be left; orrery host remove deletes it', { error }),
  );
  await askAdmin(clusterLayout(root).adminSocket, ['leave']).catch((error: unknown) =>
    logger.error('not stopped', { error }),
  );
}

/** Its kubelet may have registered again. A Node with another address is its successor's. */
async function unregister(
  { parts, note }: ServerRoster,
  { node, address }: Pick<Server, 'node' | 'address'>,
  apiPort: number,
): Promise<void> {
  await parts.launcher.allUnits.find(({ service }) => service === 'kubelet')?.stop();
  const { authority, admin: client } = parts.certificates();
  const key = { namespace: '', name: node };
  const others = note.list.servers;
  if (others.some((server) => server.node === node)) return;
  const attempts = others.map((other) => {
    const access = accessOf({
      server: `https://${other.address}:${apiPort}`,
      authority: authority.certificate,
      node,
      client,
    });
    return withApi(access, parts.host.timers, async (api) => {
      const found = await api.get(Node, key);
      if (found?.status.addresses?.some((one) => one.address === address))
        await api.delete(Node, key, { preconditions: { uid: found.metadata.uid } });
    });
  });
  await Promise.any(attempts);
}
