import { isDeepStrictEqual } from 'node:util';
import { type Bus, NatsBus, type NatsBusOptions, type StreamKey, streamKeyOf } from '@orrery/bus';
import { FileDisk, type Milliseconds, sleepOrStop, WorkLoop } from '@orrery/runtime';
import type { UnitHealth } from '@orrery/service';
import { PeerAdmin } from '../../peers/peer-admin.ts';
import { planPeers } from '../../peers/plan-peers.ts';
import type { JetStreamReport } from '../../server/jet-stream-report.ts';
import type { BrokerUnit, StartRequest } from '../broker-unit.ts';
import type { BrokerCare } from '../health/broker-care.ts';
import { BrokerDiagnoser, type Diagnosis } from '../health/broker-diagnoser.ts';
import { BrokerRepairs } from '../health/broker-repairs.ts';
import type { BrokerSupervisorParts } from '../health/broker-supervisor.ts';
import { KnownStreams } from '../health/known-streams.ts';
import { reportsOf } from '../health/peer-copy.ts';
import { ServerCopy } from '../health/server-copy.ts';
import { type HostPlacement, routesOf } from './host-placement.ts';
import { planRejoin } from './plan-rejoin.ts';
import { enterCluster, type MigrationParts } from './store-migration.ts';

const probeInterval: Milliseconds = 1_000;
/** Between restarts that are to replace damaged Raft logs. */
const rejoinInterval: Milliseconds = 300_000;

interface PeerCareParts extends MigrationParts, Pick<BrokerSupervisorParts, 'revisions' | 'storageRevision'> {
  readonly unit: BrokerUnit;
  readonly declared?: readonly StreamKey[];
  access(account: 'cluster' | 'system'): NatsBusOptions;
}

/** For a NATS server whose peers are on other hosts. Their launchers report their copies. See docs/adr/0100 and 0108. */
export class PeerCare implements BrokerCare {
  readonly known: KnownStreams;
  readonly copies: ReadonlyMap<string, ServerCopy>;
  private readonly copy: ServerCopy;
  private readonly diagnoser: BrokerDiagnoser;
  private readonly repairs: BrokerRepairs;
  private readonly loop: WorkLoop;
  private readonly stopping = new AbortController();
  private nextRejoinAt: Milliseconds = 0;
  private bus: Bus | undefined;
  private starting: Promise<PeerAdmin> | undefined;

  constructor(
    private readonly parts: PeerCareParts,
    private placement: HostPlacement,
  ) {
    const { host, revisions, unit, folder } = parts;
    this.known = new KnownStreams(new FileDisk(folder), host.logger);
    this.copy = new ServerCopy({ ...parts, known: this.known, fillsEnd: true, peers: () => this.placement.copies });
    this.copies = new Map([[unit.instance, this.copy]]);
    this.diagnoser = new BrokerDiagnoser(host.clock, revisions, { seesAllServers: false });
    this.repairs = new BrokerRepairs([unit.instance], host);
    const timing = { name: 'NATS peers', interval: probeInterval, retryDelay: probeInterval };
    this.loop = new WorkLoop(() => this.check(), timing, host.timers, host.logger);
  }

  async start(): Promise<void> {
    await this.admin();
    if (!this.stopping.signal.aborted) this.loop.start();
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    const stopped = this.loop.stop();
    await Promise.allSettled([this.starting]);
    await this.bus?.close();
    await stopped;
    await this.parts.unit.stop();
  }

  async admit(unit: BrokerUnit, request: StartRequest): Promise<void> {
    const { clock, timers } = this.parts.host;
    const { signal } = this.stopping;
    const earlier = this.copy.damagedClusterFile;
    await this.copy.prepare();
    // nats-server cuts the damage off a log that it has run on.
    if (!earlier?.isTorn) this.copy.damagedClusterFile ??= earlier;
    for (const since = clock.monotonic(); this.copy.damagedClusterFile;) {
      const step = await this.planRejoin(clock.monotonic() - since);
      if (!unit.isWanted || signal.aborted) return;
      if (step === 'keep') break;
      if (step === 'discard') await this.copy.discard();
      else {
        request.onWait(`${this.clusterStateProblem}; waiting for the other servers`);
        await sleepOrStop(timers, probeInterval, signal);
      }
    }
    return request.start();
  }

  notice(): void {
    this.loop.wake();
  }

  async healthOf(name: string): Promise<UnitHealth> {
    const { brokers, report } = await this.diagnose();
    const health = brokers.get(name)?.health ?? { healthy: false, message: 'starting', version: '' };
    const leaderless = report?.eventReplicas?.find(({ leader }) => leader === 'none');
    const [redelivered] = this.redeliveries();
    const problem =
      this.clusterStateProblem ??
      (leaderless && `the event stream ${streamKeyOf(leaderless.stream).name} has no leader`) ??
      (redelivered && `the consumers of ${streamKeyOf(redelivered).name} may have missed events`);
    return this.known.withLosses(problem && health.healthy ? { ...health, healthy: false, message: problem } : health);
  }

  async place(placement: HostPlacement): Promise<void> {
    if (!isDeepStrictEqual(placement.peers, this.placement.peers))
      await this.parts.unit.server.replaceRoutes(routesOf(placement));
    this.placement = placement;
    this.loop.wake();
    await this.loop.settled();
  }

  /** Throws unless JetStream has the placement's servers, and those of `running` have every event. */
  async checkReplicated(running: readonly string[]): Promise<void> {
    const { report } = await this.diagnose();
    const count = this.placement.peers.length + 1;
    if (!report?.hasMetaLeader) throw new Error('JetStream has no leader');
    if (report.metaSize !== count) throw new Error(`JetStream has ${report.metaSize} servers instead of ${count}`);
    const stream = await (await this.admin()).unreplicated(running);
    if (stream) throw new Error(`the event stream ${streamKeyOf(stream).name} is still being copied`);
  }

  /** Before the only peer leaves. Throws until this server alone has the event streams. */
  async gather(): Promise<void> {
    if (!(await this.copy.report()).isIntact) throw new Error('the event streams of this server are being repaired');
    const [stream] = await (await this.admin()).gatherOn(this.placement.name);
    if (stream) throw new Error(`the event stream ${streamKeyOf(stream).name} is still being moved`);
  }

  private admin(): Promise<PeerAdmin> {
    this.starting ??= this.launch();
    return this.starting;
  }

  private async launch(): Promise<PeerAdmin> {
    const { parts } = this;
    await enterCluster(parts, this.placement, this.stopping.signal);
    await this.known.load();
    await parts.unit.start();
    this.bus = await NatsBus.connect(parts.access('cluster'));
    return new PeerAdmin(this.bus, parts.access('system'));
  }

  private async check(): Promise<boolean> {
    const { unit, host } = this.parts;
    void this.copy.scrubIfDue();
    const diagnosis = await this.diagnose();
    const { report } = diagnosis;
    const repair = this.repairs.next(diagnosis, unit.isStarting);
    const isRejoinDue = this.copy.damagedClusterFile && host.clock.monotonic() >= this.nextRejoinAt;
    const canRejoin = report && isRejoinDue && (await this.planRejoin(0)) === 'discard';
    if (canRejoin) this.nextRejoinAt = host.clock.monotonic() + rejoinInterval;
    if (repair || canRejoin) {
      host.logger.warn('restarting the NATS server', { reason: repair?.reason ?? this.clusterStateProblem });
      await unit.restart();
      return true;
    }
    if (report?.metaFollowers) await this.lead(report.metaFollowers);
    if (report?.hasMetaLeader) await this.redeliver();
    return true;
  }

  private get clusterStateProblem(): string | undefined {
    const file = this.copy.damagedClusterFile?.path;
    return file && `its file ${file} is damaged`;
  }

  private async planRejoin(waitedMs: Milliseconds): Promise<ReturnType<typeof planRejoin>> {
    return planRejoin(await this.copy.report(), await reportsOf(this.placement.copies), waitedMs);
  }

  private redeliveries(): string[] {
    return [...this.known.all].flatMap(([stream, { redelivers }]) => (redelivers ? [stream] : []));
  }

  private async redeliver(): Promise<void> {
    for (const stream of this.redeliveries()) {
      await (await this.admin()).restartConsumers(stream);
      this.known.redeliver(stream, false);
      await this.known.save();
    }
  }

  /** Only the host of JetStream's metadata leader changes peers and streams. */
  private async lead(followers: readonly string[]): Promise<void> {
    const { peers, formerPeers, isShrinking } = this.placement;
    const { declared = [], host } = this.parts;
    const admin = await this.admin();
    const servers = { peers: peers.map(({ name }) => name), formerPeers, followers };
    // Without the streams first, which may have no leader until a former server is gone.
    let changes = planPeers({ ...servers, streams: [], declared: [] });
    if (changes.length === 0 && !isShrinking)
      changes = planPeers({ ...servers, streams: (await admin.streams()).map(({ config }) => config), declared });
    await Promise.all(changes.map((change) => admin.apply(change)));
    if (changes.length > 0) host.logger.info('JetStream adapted to the servers', { servers: peers.length + 1 });
  }

  private async diagnose(): Promise<Diagnosis & { readonly report: JetStreamReport | undefined }> {
    const [observed, revision] = await Promise.all([this.parts.unit.observe(), this.parts.storageRevision()]);
    return {
      ...this.diagnoser.diagnose(observed ? [{ ...observed, damage: this.copy.problem }] : [], revision),
      report: observed?.report,
    };
  }
}
