import { AdminStream } from '../../admin/admin-stream.driver.ts';
import { deny, type HostApiOptions } from '../../hosts/host-api.driver.ts';
import type { ServerNote } from '../../hosts/server-note.driver.ts';
import { tellParent } from '../launcher-messages.ts';
import { type AdmittingServer, admitServer } from './admit-server.ts';
import { MemberChange } from './member-change.ts';
import type { ServerRequest } from './server-requests.ts';
import { type RosterParts, ServerRoster } from './server-roster.ts';

/** What the launcher of a cluster with `--node-ip` does as one of its servers. See docs/adr/0100. */
export class ServerRole {
  private readonly roster: ServerRoster;
  private readonly stopping = new AbortController();
  private hasStarted = false;

  /** Without a note, `node` has always been the only server. */
  constructor(
    private readonly parts: RosterParts & AdmittingServer & { readonly node: string },
    note: ServerNote | undefined,
  ) {
    const first = { number: 1, node: parts.node, address: parts.network.gatewayIp, state: 'member' } as const;
    this.roster = new ServerRoster(
      parts,
      note ?? { number: 1, list: { generation: 1, lastNumber: 1, servers: [first] } },
    );
  }

  get addresses(): string[] {
    return this.roster.note.list.servers.map(({ address }) => address);
  }

  get hostApi(): HostApiOptions {
    const { parts, roster } = this;
    return {
      credentials: () => ({
        authority: parts.certificates().authority.certificate,
        serving: parts.certificates().apiserver,
      }),
      anonymous: async (path) => {
        const [, json] = /^\/admit\/(.{1,4096})$/.exec(path) ?? [];
        if (json === undefined) return deny();
        if (!this.hasStarted)
          throw new Error('this server is still starting; repeat the command, or name another server');
        return admitServer(roster, parts, JSON.parse(decodeURIComponent(json)));
      },
    };
  }

  start(): void {
    this.roster.start();
  }

  /** Once the services run. On a new server, resolves when it is a full member. */
  async launched(): Promise<void> {
    await this.roster.launched();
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

  async respond(json: string): Promise<unknown> {
    const { roster } = this;
    const request: ServerRequest = JSON.parse(json);
    if (request.kind === 'remove')
      return new AdminStream<string | null>(async ({ send, signal }) => {
        await new MemberChange(roster, send, signal).remove(request.node);
        send(null);
      });
    if (request.kind === 'adopt') await roster.adopt(request.list);
    return roster.report();
  }
}
