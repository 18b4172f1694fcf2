import { isDeepStrictEqual } from 'node:util';
import { ConfigMap } from '@orrery/api/objects';
import { type ApiClient, BusApiClient, withCause } from '@orrery/client';
import type { ClusterCertificates, ClusterLauncher } from '@orrery/cluster';
import { type Host, type Milliseconds, Turns, WorkLoop } from '@orrery/runtime';
import { within } from '../../channels/admin/wait-timeout.ts';
import { updateRecord } from '../../data-directory/record-file.driver.ts';
import {
  ownServer,
  type ServerList,
  type ServerNote,
  serverListIn,
  serverListKey,
} from '../../data-directory/server-list.ts';
import { isSameCluster, newestOf, reconciled } from './cluster-identity.ts';
import { placementOf } from './server-placement.ts';
import { askServers, otherLists, type ServerReport } from './server-requests.ts';

/** A change is sent to the others at once. This is for a server that has missed it. */
const syncInterval: Milliseconds = 3_000;
const requestTimeout: Milliseconds = 8_000;

export interface RosterParts {
  readonly root: string;
  readonly launcher: ClusterLauncher;
  readonly host: Host;
  certificates(): ClusterCertificates;
  /** Called once, before a cluster that has only ever had this server gets a second. */
  onGrowth(): Promise<void>;
  /** Called with each list that this server has adapted to, or that lacks it. */
  onChange(note: ServerNote): void;
}

/** Keeps this server, its data directory and the ConfigMap at the newest list of servers. */
export class ServerRoster {
  private readonly turns = new Turns();
  private readonly loop: WorkLoop;
  /** What the bus and the services have been adapted to. */
  private applied: ServerList;
  private isLaunched = false;

  constructor(
    readonly parts: RosterParts,
    public note: ServerNote,
  ) {
    this.applied = note.list;
    const timing = { name: 'list of servers', interval: syncInterval, retryDelay: syncInterval };
    this.loop = new WorkLoop(() => this.sync(), timing, parts.host.timers, parts.host.logger);
  }

  get api(): ApiClient {
    const { launcher, host } = this.parts;
    const api = new BusApiClient(launcher.bus, launcher.subjects, 'system:admin', {
      timers: host.timers,
      attemptsMax: 2,
      fieldManager: 'orrery',
    });
    return withCause(api, { controller: 'launcher', triggers: [] });
  }

  /** While the services start, which takes a quorum. */
  start(): void {
    this.loop.startLater();
  }

  /** Once they have started. */
  async launched(): Promise<void> {
    this.isLaunched = true;
    this.loop.wake();
    await this.loop.settled();
  }

  /** Does not wait for requests in flight. */
  stop(): void {
    void this.loop.stop();
  }

  async report(): Promise<ServerReport> {
    const storage = await this.parts.launcher.allUnits.find(({ service }) => service === 'storage')?.status();
    return { ...this.note, isStorageHealthy: storage?.healthy === true };
  }

  /** The numbers of the servers whose storage member works. */
  async healthy(): Promise<number[]> {
    const { list } = this.note;
    const reports = await askServers(list.servers, this.parts.certificates(), list);
    return reports.filter(({ isStorageHealthy }) => isStorageHealthy).map(({ number }) => number);
  }

  /** The current list. Needs a quorum. */
  read(): Promise<ServerList> {
    return this.turns.take('', () => this.store((list) => list));
  }

  /** Stores a change, and resolves when the running servers have adapted. Needs a quorum, and throws a conflict after another server's change. */
  async change(edit: (list: ServerList) => ServerList): Promise<ServerList> {
    const { number, list: before } = this.note;
    const list = await this.turns.take('', () => this.store(edit));
    const others = before.servers.filter((server) => server.number !== number && server.state !== 'leaving');
    await askServers(others, this.parts.certificates(), list, { kind: 'adopt', list });
    return list;
  }

  /** Ignores a list that is older than the known one, or of another cluster. */
  adopt(list: ServerList): Promise<void> {
    return this.turns.take('', () => this.apply(isSameCluster(list, this.note.list) ? list : this.note.list));
  }

  private async sync(): Promise<boolean> {
    const isRead = this.isLaunched && (await this.read().then(Boolean, () => false));
    if (!isRead) await this.adopt(newestOf(this.note.list, await otherLists(this.note, this.parts.certificates())));
    return true;
  }

  private async store(edit: (list: ServerList) => ServerList): Promise<ServerList> {
    const { api, note } = this;
    const map = await this.promptly(api.get(ConfigMap, serverListKey));
    const stored = serverListIn(map);
    const known = reconciled(note.list, stored);
    const edited = edit(known);
    const list = isDeepStrictEqual(edited, known) ? known : { ...edited, generation: known.generation + 1 };
    const data = { servers: JSON.stringify(list) };
    if (!map) await this.promptly(api.create(ConfigMap, { metadata: serverListKey, data }));
    else if (!isDeepStrictEqual(list, stored)) await this.promptly(api.update(ConfigMap, { ...map, data }));
    await this.apply(list);
    return list;
  }

  /** Without a quorum an API server holds requests, while a list from another server would wait for its turn. */
  private promptly<T>(request: Promise<T>): Promise<T> {
    return within(request, 'a quorum of the servers', requestTimeout, this.parts.host.timers);
  }

  private async apply(list: ServerList): Promise<void> {
    const { root, launcher, host, certificates, onGrowth, onChange } = this.parts;
    if (list.generation > this.note.list.generation) {
      if (list.lastNumber > 1) await updateRecord(root, { server: { ...this.note, list } });
      this.note = { ...this.note, list };
      host.logger.info('servers changed', { servers: list.servers.map(({ node, state }) => `${node} ${state}`) });
    }
    const { note, applied } = this;
    if (note.list === applied || note.list.lastNumber === 1) return;
    if (ownServer(note)) {
      if (applied.lastNumber === 1) await onGrowth();
      await launcher.place(placementOf(note, certificates));
    }
    this.applied = note.list;
    onChange(note);
  }
}
