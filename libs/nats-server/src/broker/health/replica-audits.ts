import type { NatsServer } from '../../server/nats-server.ts';
import { ReplicaAudit } from '../../stream-rebuild/replica-audit.ts';

/** The audits of all event streams, on a cluster of nats-server 2.9. */
export class ReplicaAudits {
  private readonly audits = new Map<string, ReplicaAudit>();
  /** Of the servers' processes. A new one may have other files. */
  private audited = '';

  constructor(private readonly servers: readonly NatsServer[]) {}

  /** Also reads the files of a server that has exited, before a repair may discard them. */
  async diverged(streams: readonly string[]): Promise<string[]> {
    const { servers, audits } = this;
    if (servers.length === 1 || !servers.some(({ processId, version }) => processId && version.startsWith('2.9.')))
      return [];
    const processes = () => servers.map(({ processId }) => processId).join();
    if (processes() !== this.audited) audits.clear();
    this.audited = processes();
    const found: string[] = [];
    for (const stream of new Set(streams)) {
      const audit = audits.getOrInsertComputed(
        stream,
        () => new ReplicaAudit(servers.map((server) => server.blockFiles(stream))),
      );
      if (await audit.findsDivergence()) found.push(stream);
    }
    return processes() === this.audited ? found : [];
  }
}
