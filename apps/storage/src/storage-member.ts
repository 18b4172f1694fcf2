import type { Bus, Subjects } from '@orrery/bus';
import { type ServeGrpc, serveGrpc } from '@orrery/grpc';
import { type raftv1, statusv1 } from '@orrery/proto';
import { decodeMessage, encodedEntry, encodeMessage, Raft, type RaftStatus, votersOnly } from '@orrery/raft';
import { type Host, invariant } from '@orrery/runtime';
import {
  type CertificateHolder,
  type HealthCheck,
  type Leader,
  MetricsRegistry,
  type Replica,
  type Startup,
} from '@orrery/service';
import { GradualFreeing } from './compaction/gradual-freeing.ts';
import { TAKEN_FOR_ANOTHER } from './consensus/mistaken-identity.ts';
import { RaftNode } from './consensus/raft-node.ts';
import { SnapshotKeeper } from './consensus/snapshot-keeper.ts';
import { setAside } from './data-folder/damaged-files.ts';
import type { FolderOwner } from './data-folder/data-format.ts';
import { type DataFolder, openDataFolder } from './data-folder/open-data-folder.ts';
import type { LocalEtcd } from './etcd-face/local-etcd.ts';
import { MemberFaces } from './faces/member-faces.ts';
import { LeaderDuties } from './leader-duties/leader-duties.ts';
import { measuredApply, measuredLog } from './metrics/measured-log.ts';
import { PeerTraffic } from './metrics/peer-traffic.ts';
import { MemberGate } from './recovery/member-gate.ts';
import { standingOf } from './recovery/standing.ts';
import { MemberRepair } from './repair/member-repair.ts';
import { StateMachine } from './state-machine/state-machine.ts';
import {
  checkStorageConfig,
  ELECTION_TIMEOUT_MS,
  HEARTBEAT_MS,
  joins,
  KEPT_ENTRIES_MAX,
  SNAPSHOT_AFTER_BYTES,
  type StorageConfig,
} from './storage-config.ts';

/** Ticks in one heartbeat interval: fine enough that two members seldom ask for votes in the same one. */
const TICKS_PER_HEARTBEAT = 5;
/** How long a change or read waits for a majority; below the patience of those who ask. */
const PATIENCE_MS = 2_500;

/** What is there while the member runs. */
interface Running {
  readonly node: RaftNode;
  readonly state: StateMachine;
  readonly snapshots: SnapshotKeeper;
  readonly faces: MemberFaces;
  readonly duties: LeaderDuties;
  readonly freeing: GradualFreeing;
}

/** Is told at once what becomes of a member. */
export interface MemberObserver {
  /** It leads from now on. */
  leads?(): void;
  /** It has stopped for good. */
  failed?(error: Error): void;
  /** It serves nothing while it is damaged, and again once it is repaired. */
  serves?(isServing: boolean): void;
}

/** One member of the storage cluster, from disk to bus. */
export class StorageMember implements HealthCheck, Leader, Replica, CertificateHolder<Pick<StorageConfig, 'etcd'>> {
  readonly checkName = 'storage';
  #gate: MemberGate | undefined;
  #repair: MemberRepair | undefined;
  #running: Running | undefined;
  readonly #traffic: PeerTraffic;

  constructor(
    private config: StorageConfig,
    private readonly host: Host,
    private readonly bus: Bus,
    private readonly subjects: Subjects,
    private readonly observer: MemberObserver = {},
    private readonly registry = new MetricsRegistry(),
    private readonly serveEtcd: ServeGrpc = serveGrpc,
  ) {
    this.#traffic = new PeerTraffic(registry);
  }

  onApplicationBootstrap(): Promise<void> {
    return this.start();
  }

  beforeApplicationShutdown(): Promise<void> {
    return this.stop({ handOver: true });
  }

  /** Resolves when the member answers requests, or waits for its repair. Throws `DataFormatError`, `ForeignDataError` and `UnrepairableError`. */
  async start(): Promise<void> {
    const { config, host, bus, subjects } = this;
    checkStorageConfig(config);
    if (config.possibleMembers === undefined) return this.#open();
    this.#gate = new MemberGate({
      ...{ config, host, bus, subjects, owner: this.#owner },
      open: () => this.#open(),
      close: () => {
        this.observer.serves?.(false);
        return this.#close();
      },
      standing: () =>
        standingOf(this.raftStatus, this.#serving === undefined, {
          problem: this.health(),
          revision: this.appliedRevision,
        }),
    });
    await this.#gate.start();
  }

  async #open(): Promise<void> {
    const { config, host, bus, subjects, observer } = this;
    const repair: MemberRepair = new MemberRepair({
      config,
      host,
      bus,
      subjects,
      owner: this.#owner,
      run: (startup) => this.#run(startup, repair),
      onInterrupted: () => {
        this.#running = undefined;
      },
      onServing: (isServing) => observer.serves?.(isServing),
      onFailure: (error) => observer.failed?.(error),
    });
    this.#repair = repair;
    await repair.start();
  }

  async #run(startup: Startup, repair: MemberRepair): Promise<void> {
    const { config, host } = this;
    const state = new StateMachine();
    const data = await startup.open(() => this.#openData(state), closeData);
    if (!(await repair.mayRun(data.repair))) return;
    const tickMs = (config.heartbeatMs ?? HEARTBEAT_MS) / TICKS_PER_HEARTBEAT;
    const raft = new Raft({
      id: config.member,
      incarnation: data.incarnation,
      joined: data.joined,
      repairs: data.repair !== undefined,
      configuration: data.recovered.firstConfiguration,
      electionTicks: Math.ceil((config.electionTimeoutMs ?? ELECTION_TIMEOUT_MS) / tickMs),
      heartbeatTicks: TICKS_PER_HEARTBEAT,
      random: host.random,
      hardState: data.recovered.hardState,
      snapshot: data.snapshot,
      entries: data.recovered.entries,
    });
    data.wal.notePeers(raft.hasOtherVoters);
    const running = this.#assemble(raft, data, state, tickMs, repair);
    this.#running = running;
    await this.#bringUp(running, startup);
    await repair.serve(() => running.faces.start());
    if (!raft.isRepairing) repair.caughtUp();
  }

  async #bringUp({ node, snapshots, faces, duties, freeing }: Running, startup: Startup): Promise<void> {
    await startup.run(snapshots);
    // Messages may come at once: everything that they wake is there.
    await startup.open(
      () => this.bus.subscribe(this.subjects.raft(this.config.member), ({ data }) => this.#receive(node, data)),
      (transport) => transport.stop(),
    );
    // Only after the node, which answers the requests that still wait.
    await startup.run({ stop: () => faces.stop() });
    await startup.run(freeing);
    await startup.run(duties);
    await startup.run(node);
  }

  #receive(node: RaftNode, data: Uint8Array): void {
    const message = decodeMessage(data);
    this.#traffic.countReceived(message.from, data.length);
    node.receive(message);
  }

  #send(message: raftv1.Message): void {
    const data = encodeMessage(message);
    this.#traffic.countSent(message.to, data.length);
    this.bus.publish(this.subjects.raft(message.to), data);
  }

  /** Changes that were not acknowledged may or may not be found after the next start. With `handOver` a leader has another one lead before. */
  async stop({ handOver = false } = {}): Promise<void> {
    if (handOver) await this.#running?.node.handOver();
    await Promise.all([this.#gate?.stop().then(() => this.#close()), this.#close()]);
  }

  async #close(): Promise<void> {
    this.#running = undefined;
    await this.#repair?.stop();
  }

  async leaveLeadership(): Promise<void> {
    await this.#running?.node.handOver();
  }

  renewCertificates({ etcd }: Pick<StorageConfig, 'etcd'>): void {
    if (etcd?.tls === undefined) return;
    this.config = { ...this.config, etcd };
    this.#running?.faces.renewCertificates(etcd.tls);
  }

  health(): string | undefined {
    const damage = this.#gate?.problem ?? this.#repair?.problem(this.leader !== '');
    if (damage !== undefined) return damage;
    if (this.#running === undefined) return 'not running';
    const { node, duties } = this.#running;
    if (node.failure !== undefined) return node.failure.message;
    if (node.diskIsFull) return 'the disk is full, writes are refused';
    if (node.leader === '') return node.isTakenForAnother ? TAKEN_FOR_ANOTHER : 'no leader is known';
    return duties.trouble === undefined ? undefined : `registry log: ${duties.trouble.message}`;
  }

  get healthReason(): statusv1.CheckReason | undefined {
    return this.#running?.node.diskIsFull ? statusv1.CheckReason.CHECK_REASON_DISK_FULL : undefined;
  }

  get isLeader(): boolean {
    return this.leader === this.config.member;
  }

  get appliedRevision(): number | undefined {
    return this.#running?.state.store.revision;
  }

  /** Name of the leader as this member knows it; empty where it knows none. */
  get leader(): string {
    return this.#running?.node.leader ?? '';
  }

  /** The other members. */
  get peers(): string[] {
    const { voters = [], learners = [] } = this.#running?.node.configuration ?? {};
    return [...voters, ...learners].filter((member) => member !== this.config.member);
  }

  /** What Raft knows; `undefined` while the member does not run. */
  get raftStatus(): RaftStatus | undefined {
    return this.#running?.node.status();
  }

  /** Where etcd's clients are served; `undefined` where they are not. */
  get etcdAddress(): string | undefined {
    return this.#running?.faces.etcdAddress;
  }

  /** What runs, unless it is still being repaired. */
  get #serving(): Running | undefined {
    return this.#repair?.problem(true) === undefined ? this.#running : undefined;
  }

  get #owner(): FolderOwner {
    const { member, dataFolder } = this.config;
    return { cluster: this.subjects.cluster, member, folder: dataFolder ?? `of storage member ${member}` };
  }

  #openData(state: StateMachine): Promise<DataFolder> {
    const { config, host } = this;
    const { member, members, log = {} } = config;
    const { segmentBytesMax, allocateBytes } = log;
    return openDataFolder({
      disk: host.disk,
      random: host.random,
      logger: host.logger.child({ member }),
      owner: this.#owner,
      wal: { encodeEntry: encodedEntry, segmentBytesMax, allocateBytes },
      firstConfiguration: joins(config) ? undefined : votersOnly(members),
      restore: (chunks) => state.restore(chunks),
    });
  }

  /** etcd's API from within the process of a member that runs. Close it before `stop`. */
  localEtcd(): LocalEtcd {
    invariant(this.#running !== undefined, 'the member does not run');
    return this.#running.faces.localEtcd();
  }

  /** A backup with all that was acknowledged before the call; `undefined` while the member does not run. Throws what `BackupService.stream` throws. */
  backup(): AsyncIterable<Uint8Array> | undefined {
    return this.#serving?.faces.backups.stream();
  }

  /** Starts nothing. */
  #assemble(raft: Raft, data: DataFolder, state: StateMachine, tickMs: number, repair: MemberRepair): Running {
    const { config, host, bus, subjects } = this;
    const { clock, timers } = host;
    const logger = host.logger.child({ member: config.member });
    const { wal } = data;
    const snapshots = new SnapshotKeeper({
      raft,
      files: data.snapshots,
      wal,
      state,
      logger,
      afterBytes: config.log?.snapshotAfterBytes ?? SNAPSHOT_AFTER_BYTES,
      keptEntriesMax: config.log?.keptEntriesMax ?? KEPT_ENTRIES_MAX,
      newest: data.snapshot,
      setAside: (path) => setAside(host.disk, [path]),
      bytesBefore: data.recovered.entries.reduce((sum, { data: { length } }) => sum + length, 0),
    });
    const node: RaftNode = new RaftNode({
      raft,
      wal: measuredLog(wal, clock, () => faces.metrics.walFsync),
      snapshots,
      timers,
      random: host.random,
      logger,
      tickMs,
      patienceTicks: Math.ceil(PATIENCE_MS / tickMs),
      autoPromote: config.autoPromote ?? false,
      send: (message) => this.#send(message),
      apply: measuredApply(
        (entry) => state.applyEntry(entry),
        clock,
        () => faces.metrics.backendCommit,
      ),
      onProgress: () => {
        duties.wake();
        faces.wake();
        freeing.wake();
        wal.notePeers(raft.hasOtherVoters);
        if (!raft.isRepairing) repair.caughtUp();
      },
      onLead: () => this.observer.leads?.(),
      onFailure: (error) => {
        repair.failed(error);
        // Whoever asks is to find another member. Health tells why.
        void faces.stop();
      },
    });
    const duties = new LeaderDuties({ config, host, logger, bus, subjects, node, state });
    const faces = new MemberFaces({
      config,
      host,
      logger,
      bus,
      subjects,
      registry: this.registry,
      serveEtcd: this.serveEtcd,
      node,
      state,
      leases: duties.leases,
      publishedRevision: () => duties.publishedRevision,
      patienceMs: PATIENCE_MS,
    });
    const freeing = new GradualFreeing(timers, state.store);
    return { node, state, snapshots, faces, duties, freeing };
  }
}

async function closeData({ snapshots, wal }: DataFolder): Promise<void> {
  await snapshots.close();
  await wal.close();
}
