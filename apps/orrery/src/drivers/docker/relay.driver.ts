import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { createServer } from 'node:net';
import type { Duplex } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { ProcessRecords, UsageError } from '@orrery/cluster/basics';
import { listenOnSocket } from '@orrery/runtime';
import { containerApiPort, containerRoot } from '../../channels/container-link/container-layout.ts';
import type { Call } from '../../command-line/command.ts';
import { FolderLock } from '../../data-directory/folder-lock.driver.ts';
import { chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { endWithOwner } from '../../data-directory/owner.driver.ts';
import { readRecord } from '../../data-directory/record-file.driver.ts';
import { tellParent } from '../../launcher/launcher-messages.ts';
import { explaining } from '../../launcher/published-ports/relays.driver.ts';
import { containerState } from './cluster-container.driver.ts';
import { spawnDocker } from './docker-cli.driver.ts';
import { HostPorts } from './host-ports.driver.ts';
import { Link } from './link.driver.ts';
import { asConnection, relayServer } from './relay-server.driver.ts';

/** Enough for `docker restart`. After that, `orrery up` starts the cluster. */
const stoppedMaxMs = 30_000;
const retryDelayMs = 250;

/**
 * The process that stands in for a container's launcher on this host: it has the API's port and the admin socket, opens the ports that the cluster
 * asks for, and watches the owner. It holds no state, so any command can start it again.
 */
export async function runRelay({ values }: Call): Promise<void> {
  const { root, adminSocket } = chosenCluster(values);
  const note = readRecord(root).docker;
  if (!note) throw new UsageError(`${root} has no cluster of --driver docker`);
  const lock = await FolderLock.acquire(root, 'launcher', [process.ppid]);
  await ProcessRecords.of(root).note('launcher', process.pid);
  lock.watch(() => {
    // As a native cluster stops: no command would find this one.
    spawnDocker(['stop', note.container], 'ignore', { ignoresTerminal: true });
    process.exit(1);
  });
  if (note.owner !== undefined) endWithOwner(note.owner, root);

  const ports = new HostPorts();
  await ports.open('127.0.0.1', note.port, containerApiPort).catch(explaining('127.0.0.1', note.port));
  let link: Link | undefined = await Link.to(note.container);
  const admin = createServer({ allowHalfOpen: true }, ports.carrier(containerAdminSocket(note.name)));
  if (process.platform !== 'win32') rmSync(adminSocket, { force: true });
  await once(listenOnSocket(admin, adminSocket), 'listening');
  const server = relayServer(root, ports);
  while (link) {
    ports.link = link;
    tellParent('ready');
    await acceptAll(link, (connection) => server.emit('connection', asConnection(connection)));
    link = await reconnect(note.container);
  }
  // With an owner, that also undoes what `up` has done on this host.
  if (note.owner === undefined || !process.emit('SIGTERM', 'SIGTERM')) process.exit(0);
}

function containerAdminSocket(name: string | undefined): string {
  return `${containerRoot(name)}/run/orrery.sock`;
}

/** Resolves when the link has closed. */
async function acceptAll(link: Link, serve: (connection: Duplex) => void): Promise<void> {
  try {
    for (;;) {
      const { stream, accepted } = link.open({ kind: 'accept' });
      await accepted;
      serve(stream);
    }
  } catch {
    link.close();
  }
}

/** `undefined` where the container is removed, or stays stopped. */
async function reconnect(container: string): Promise<Link | undefined> {
  for (const end = performance.now() + stoppedMaxMs; performance.now() < end; await sleep(retryDelayMs)) {
    // The engine itself may be restarting.
    const state = await containerState(container).catch(() => ({ Running: false }));
    if (state === undefined) return undefined;
    const link = state.Running && (await Link.to(container).catch(() => undefined));
    if (link) return link;
  }
  return undefined;
}
