import type { BusUser, NatsBusOptions } from '@orrery/bus';
import { type Host, MemoryLogger, systemHost, systemProcesses } from '@orrery/runtime';
import { NatsServer } from '../server/nats-server.ts';

/** A real nats-server for one test file, in a temporary folder of its own. */
export interface NatsTestServer {
  readonly server: NatsServer;
  readonly host: Host;
  readonly folder: string;
  readonly logger: MemoryLogger;
  /** What a client needs to connect as that user. */
  access(user: string): NatsBusOptions;
  destroy(): Promise<void>;
}

export async function natsTestServer(users: readonly BusUser[]): Promise<NatsTestServer> {
  const made = await systemProcesses.run('mktemp', ['-d', '-t', 'orrery-nats-XXXXXX']);
  const folder = made.stdout.trim();
  const logger = new MemoryLogger();
  const host = systemHost({ dataFolder: folder, logger });
  const { disk, timers, clock, ids, random } = host;
  const server = new NatsServer({ folder, disk, port: 0, users, processes: systemProcesses, timers, logger });
  await server.start();
  return {
    server,
    host,
    folder,
    logger,
    access: (user) => {
      const password = users.find(({ name }) => name === user)?.password ?? '';
      return { servers: [server.address], user, password, timers, clock, ids, random, logger };
    },
    destroy: async () => {
      await server.stop();
      await disk.remove('');
    },
  };
}
