import { FileDisk, type Milliseconds } from '@orrery/runtime';
import type { UnitHealth } from '@orrery/service';
import { BrokerStartError } from '../../server/nats-server-errors.ts';
import type { BrokerUnit, StartRequest } from '../broker-unit.ts';
import type { BrokerCare } from './broker-care.ts';
import { BrokerSupervisor, type BrokerSupervisorParts } from './broker-supervisor.ts';
import { EventKeeper, type EventKeeperParts } from './event-keeper.ts';
import { KnownStreams } from './known-streams.ts';
import { ServerCopy } from './server-copy.ts';
import { UnsyncedMark } from './unsynced-mark.ts';

/** A cluster's start does not wait longer for JetStream data of its last run: writing the log again is quicker. */
const recoveryTimeout: Milliseconds = 30_000;

type LocalCareParts = Omit<BrokerSupervisorParts & EventKeeperParts, 'keeper' | 'known' | 'copies' | 'probe'> & {
  readonly folder: string;
};

/** For a broker whose servers are all on this host, so that a repair sees every copy of a stream. See docs/adr/0048. */
export class LocalCare implements BrokerCare {
  readonly known: KnownStreams;
  readonly copies = new Map<string, ServerCopy>();
  private readonly units: readonly BrokerUnit[];
  private readonly supervisor: BrokerSupervisor;
  private readonly keeper: EventKeeper;
  private readonly unsynced: UnsyncedMark;
  /** This run has set `unsynced`. */
  private isMarked = false;
  private isStopped = false;

  constructor(private readonly parts: LocalCareParts) {
    this.units = parts.units;
    const disk = new FileDisk(parts.folder);
    const sync = (stream: string) => Promise.allSettled(parts.units.map(({ server }) => server.syncStream(stream)));
    this.known = new KnownStreams(disk, parts.host.logger, sync);
    this.unsynced = new UnsyncedMark(disk);
    const { known, copies } = this;
    for (const [index, unit] of parts.units.entries()) {
      const folder = parts.places[index]?.folder ?? parts.folder;
      const peers = () => [...copies].flatMap(([name, copy]) => (name === unit.instance ? [] : [copy]));
      copies.set(unit.instance, new ServerCopy({ unit, folder, known, host: parts.host, fillsEnd: false, peers }));
    }
    const probe = async () => (await this.supervisor.diagnose()).events;
    this.keeper = new EventKeeper({ ...parts, known, copies, probe });
    this.supervisor = new BrokerSupervisor({ ...parts, known, copies, keeper: this.keeper });
  }

  async start(): Promise<void> {
    await this.known.load();
    if (this.units.length > 1) await this.recoverFromPowerFailure();
    try {
      await this.startOnEarlierData();
    } catch (error) {
      if (!(error instanceof BrokerStartError) || this.isStopped) throw error;
      await this.discardData();
      if (this.isStopped) throw error;
      await Promise.all(this.units.map((unit) => unit.start()));
    }
    const stuck = this.known.all.size > 0 && (await this.supervisor.diagnose()).stuckEvents;
    if (stuck) await this.keeper.rebuild(stuck);
    if (stuck && !this.isStopped) await Promise.all(this.units.map((unit) => unit.start()));
    if (!this.isStopped) this.supervisor.start();
  }

  /** Servers in trouble leave no data, so that the next start does not inherit it, unless users' events are among it. */
  async stop(): Promise<void> {
    this.isStopped = true;
    this.supervisor.stop();
    await this.keeper.stop();
    await this.supervisor.saveSequences();
    if (this.supervisor.isTroubled && !(await this.keeper.hasEvents())) await this.discardData();
    else await Promise.all(this.units.map((unit) => unit.stop()));
    if (this.isMarked) await this.syncAll();
  }

  admit(unit: BrokerUnit, request: StartRequest): Promise<void> {
    return this.keeper.admit(unit, request);
  }

  healthOf(name: string): Promise<UnitHealth> {
    return this.supervisor.healthOf(name);
  }

  /** After a start, new events would soon hide that a stream has lost its end. */
  notice(event: 'started' | 'storeFailure'): void {
    if (event === 'storeFailure' || this.known.all.size > 0) this.supervisor.check();
  }

  /** Several servers on one host lose their unsynced Raft logs together, and could then elect a leader that lacks events. */
  private async recoverFromPowerFailure(): Promise<void> {
    if ((await this.unsynced.hasLostWrites()) && (await this.keeper.hasEvents()))
      await this.keeper.rebuild('the host has lost power');
    await this.unsynced.set();
    this.isMarked = true;
  }

  /** Of stopped servers. */
  private async syncAll(): Promise<void> {
    try {
      if (await this.keeper.hasEvents()) await Promise.all(this.units.map(({ server }) => server.syncStore()));
      await this.unsynced.clear();
    } catch (error) {
      this.parts.host.logger.warn('JetStream data not synced', { error });
    }
  }

  /** Worth a try: after a restore of storage, only the old log knows which revisions clients have seen. */
  private async startOnEarlierData(): Promise<void> {
    const timer = this.parts.host.timers.after(recoveryTimeout, () => {
      for (const unit of this.units) if (unit.isStarting) void unit.kill();
    });
    await Promise.all(this.units.map((unit) => unit.start())).finally(() => timer.cancel());
  }

  /** Stops the servers. Storage's leader writes the log again, and users' events are kept. */
  private async discardData(): Promise<void> {
    await Promise.all(this.units.map((unit) => unit.stop()));
    if (await this.keeper.hasEvents()) return this.keeper.rebuild('a server does not start on its data');
    this.parts.host.logger.warn('discarding the JetStream data');
    await Promise.all(this.units.map(({ server }) => server.discardStreams()));
  }
}
