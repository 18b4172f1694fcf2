import type { ServeGrpc } from '@orrery/grpc';
import { Quota } from '@orrery/kv';
import type { Milliseconds } from '@orrery/runtime';
import type { MetricsRegistry } from '@orrery/service';
import { BackupService } from '../backup/backup-service.ts';
import type { RaftNode } from '../consensus/raft-node.ts';
import { EtcdFace } from '../etcd-face/etcd-face.ts';
import { ETCD_CLUSTER_VERSION, ETCD_VERSION } from '../etcd-face/etcd-version.ts';
import { LocalEtcd } from '../etcd-face/local-etcd.ts';
import { MemberRequests } from '../etcd-face/member-requests.ts';
import { identifierOf } from '../etcd-face/translation/identifiers.ts';
import { MemberWatches } from '../etcd-face/watch/member-watches.ts';
import { KeyValueService } from '../key-value-service/key-value-service.ts';
import type { LeaderDutiesParts } from '../leader-duties/leader-duties.ts';
import { EtcdMetrics } from '../metrics/etcd-metrics.ts';
import { memberStatus } from '../request-executor/member-status.ts';
import { type LeaseTimes, RequestExecutor } from '../request-executor/request-executor.ts';
import { ELECTION_TIMEOUT_MS, type EtcdFaceConfig } from '../storage-config.ts';
import { countBusRequest } from './bus-request-counter.ts';

export interface MemberFacesParts extends LeaderDutiesParts {
  readonly registry: MetricsRegistry;
  readonly serveEtcd: ServeGrpc;
  readonly leases: LeaseTimes;
  readonly publishedRevision: () => number;
  /** How long a change waits for a leader to be found. */
  readonly patienceMs: Milliseconds;
}

/** What others see of a member: requests on the bus, and etcd's API where it is configured. Both have the same executor behind them. */
export class MemberFaces {
  readonly metrics: EtcdMetrics;
  /** Of the member's store, whoever asks. */
  readonly watches: MemberWatches;
  readonly backups: BackupService;
  readonly #quota: Quota;
  #leaderSeen = '';
  /** It would fail its share of the API servers' requests. */
  #awaitsMembership = false;
  readonly #executor: RequestExecutor;
  readonly #requests: MemberRequests;
  readonly #bus: KeyValueService;
  readonly #etcd: EtcdFace | undefined;

  constructor(private readonly parts: MemberFacesParts) {
    const { config, host, logger, bus, subjects, node, state } = parts;
    const { member } = config;
    const { clock, timers } = host;
    this.#quota = new Quota(config.quotaBytes);
    this.watches = new MemberWatches(state.store, timers);
    this.metrics = new EtcdMetrics(() => this.#facts(), parts.registry);
    this.#executor = new RequestExecutor({
      ...parts,
      member,
      clock,
      timers,
      random: host.random,
      ids: host.ids,
      quota: this.#quota,
    });
    this.#requests = new MemberRequests({
      executor: this.#executor,
      random: host.random,
      cluster: subjects.cluster,
      member,
      countFailure: () => this.metrics.failedProposals.add(),
    });
    this.#bus = new KeyValueService({
      member,
      bus,
      subjects,
      executor: this.#executor,
      clock,
      spans: host.spans,
      served: (served) => countBusRequest(this.metrics, served),
    });
    const readBarrier = (): Promise<unknown> => node.readBarrier();
    this.backups = new BackupService({ timers, logger, readBarrier, freeze: () => state.store.freeze() });
    if (config.etcd === undefined) return;
    this.#etcd = new EtcdFace({
      config: config.etcd,
      serve: parts.serveEtcd,
      member,
      executor: this.#executor,
      requests: this.#requests,
      watches: this.watches,
      metrics: this.metrics,
      clock,
      timers,
      logger,
      leads: () => node.isLeader,
      isLearner: () => node.configuration.learners.includes(member),
      hasLeader: () => node.leader !== '',
      leaderPatienceMs: 3 * (config.electionTimeoutMs ?? ELECTION_TIMEOUT_MS),
      term: () => node.term,
      health: () => problemOf(node),
      backup: () => this.backups.open(),
    });
  }

  /** Where etcd's clients are served; `undefined` where they are not. */
  get etcdAddress(): string | undefined {
    return this.#etcd?.address;
  }

  localEtcd(): LocalEtcd {
    return new LocalEtcd(this.#requests, this.watches);
  }

  /** Something was applied, or the leadership changed. */
  wake(): void {
    const { leader } = this.parts.node;
    if (leader !== '' && leader !== this.#leaderSeen) {
      this.#leaderSeen = leader;
      this.metrics.leaderChanges.add();
    }
    this.watches.wake();
    if (this.#awaitsMembership && this.parts.node.configuration.voters.length > 0) {
      this.#awaitsMembership = false;
      this.#bus.joinQueue().catch((error: unknown) => this.parts.logger.warn('takes no share of requests', { error }));
    }
  }

  renewCertificates(tls: NonNullable<EtcdFaceConfig['tls']>): void {
    this.#etcd?.renewCertificates(tls);
  }

  async start(): Promise<void> {
    await this.#bus.start();
    this.#awaitsMembership = this.parts.node.configuration.voters.length === 0;
    if (this.#awaitsMembership)
      this.parts.logger.warn(
        'stays idle until etcdctl member add or orrery deployment scale-storage makes it a member',
      );
    else await this.#bus.joinQueue();
    await this.#etcd?.start();
  }

  async stop(): Promise<void> {
    this.#awaitsMembership = false;
    this.#executor.stop();
    await this.#etcd?.stop();
    await this.#bus.stop();
  }

  #facts() {
    const { config, node, state } = this.parts;
    const { member } = config;
    const parts = { ...this.parts, member, quota: this.#quota };
    const { leader, isLearner, raftIndex, raftApplied, ...store } = memberStatus(parts);
    return {
      memberId: identifierOf(config.member),
      version: ETCD_VERSION,
      clusterVersion: ETCD_CLUSTER_VERSION,
      hasLeader: leader !== '',
      isLeader: node.isLeader,
      isLearner,
      committedIndex: raftIndex,
      appliedIndex: raftApplied,
      pendingProposals: Math.max(0, raftIndex - raftApplied),
      quotaBytes: store.quotaBytes,
      bytesAllocated: store.bytesAllocated,
      bytesUsed: store.bytesUsed,
      keys: store.keys,
      revision: state.store.revision,
      compactRevision: store.compactRevision,
      watches: this.#etcd?.watchCounts ?? NO_WATCHES,
    };
  }
}

const NO_WATCHES = { streams: 0, watchers: 0, slow: 0 };

/** As clients of the store see it: a broker that does not take the registry log is no trouble of theirs. */
function problemOf({ failure, diskIsFull, leader }: RaftNode): string | undefined {
  if (failure !== undefined) return failure.message;
  if (diskIsFull) return 'the disk is full, writes are refused';
  return leader === '' ? 'RAFT NO LEADER' : undefined;
}
