import {
  type Bus,
  type BusService,
  isEventStream,
  type Message,
  NatsBus,
  type NatsBusOptions,
  repliesTo,
  syncSubject,
} from '@orrery/bus';
import type { NatsServer } from '../server/nats-server.ts';

/** The launcher's user for the requests of `EventSyncer`. No user's service can have such a name. */
export const syncUser = {
  name: 'orrery:sync',
  rights: () => ({ publish: [repliesTo()], subscribe: [syncSubject('*')] }),
} satisfies BusService;

/** Syncs a stream of users' events when a producer or a consumer requests it. See docs/adr/0090. */
export class EventSyncer {
  private readonly buses: Bus[] = [];

  /** `servers`: those of this host, at the moment. */
  constructor(private readonly servers: () => readonly NatsServer[]) {}

  /** With a connection to each server, so that the failure of one stops no client of another. */
  async start(access: NatsBusOptions): Promise<void> {
    for (const server of access.servers) {
      const bus = await NatsBus.connect({ ...access, servers: [server] });
      this.buses.push(bus);
      await bus.serve(syncSubject('*'), async (request) => Buffer.from(String(await this.sync(request))));
    }
  }

  async stop(): Promise<void> {
    await Promise.all(this.buses.splice(0).map((bus) => bus.close()));
  }

  private async sync({ subject, data }: Message): Promise<number> {
    const stream = subject.slice(syncSubject('').length);
    if (!isEventStream(stream)) throw new Error(`${stream} is no stream of events`);
    const servers = this.servers();
    if (servers.every(({ syncsWrites }) => syncsWrites)) return Number(Buffer.from(data).toString());
    // One copy on disk is enough: after a power failure, the copies are merged.
    const results = await Promise.allSettled(servers.map((server) => server.syncStream(stream)));
    const synced = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
    if (synced.length === 0) throw results.find((result) => result.status === 'rejected')?.reason;
    return Math.max(...synced);
  }
}
