import type { Clock, Milliseconds } from '@orrery/runtime';
import type { RevisionHistory, UnitHealth } from '@orrery/service';
import type { JetStreamReport, StreamReplica } from '../../server/jet-stream-report.ts';
import { Stalls } from './stalls.ts';

/** A replica that lacks a revision of this age is not healthy. */
const laggingAfter: Milliseconds = 5_000;
/** A replica that stays where it is for so long, behind another one, is rebuilt. */
const replicaStuckAfter: Milliseconds = 20_000;
/** A server that responds to no probe for so long is restarted. */
const silentAfter: Milliseconds = 30_000;
/** A new cluster's leader may never add the server that came last, and no event stream can be created until that is restarted. */
const leftOutAfter: Milliseconds = 10_000;
/** A log that stays where it is on every server for so long, behind storage, is rebuilt. Storage's leader tries that itself before. */
const logStuckAfter: Milliseconds = 45_000;

/** One NATS server that has started. */
export interface BrokerObservation {
  readonly name: string;
  readonly processId: number;
  /** `undefined`: it does not respond. */
  readonly report: JetStreamReport | undefined;
  /** It has logged a write error from which it does not recover. */
  readonly storeFailure: string | undefined;
  readonly hasRoom: boolean;
  /** What is wrong with its files of the users' events, which a restart repairs. */
  readonly damage?: string | undefined;
  /** By an injected partition. */
  readonly isIsolated?: boolean;
}

/** It responds, and can store messages. */
export function isWorking({ report, storeFailure, hasRoom }: BrokerObservation): boolean {
  return hasRoom && storeFailure === undefined && report?.isEnabled === true;
}

export interface BrokerDiagnosis {
  readonly health: UnitHealth;
  readonly hasRoom: boolean;
  /** `restart` keeps the server's JetStream data, `rebuild` discards what has another copy. */
  readonly remedy: 'restart' | 'rebuild' | undefined;
}

export interface Diagnosis {
  /** By name. */
  readonly brokers: ReadonlyMap<string, BrokerDiagnosis>;
  readonly isLogStuck: boolean;
  /** Why the event streams need a rebuild. */
  readonly stuckEvents?: string | undefined;
}

/** Derives the health of NATS servers, and what would heal them, from consecutive observations. */
export class BrokerDiagnoser {
  private readonly stalls: Stalls;
  /** Servers whose disk has been full since they were last healthy. */
  private readonly hadFullDisk = new Set<string>();

  constructor(
    clock: Pick<Clock, 'monotonic'>,
    private readonly revisions: RevisionHistory,
    private readonly view = { seesAllServers: true },
  ) {
    this.stalls = new Stalls(clock);
  }

  /** `storageRevision`: that of storage's leader, where one responds. */
  diagnose(observations: readonly BrokerObservation[], storageRevision: number | undefined): Diagnosis {
    const lasts = this.stalls.nextRound();
    const replicas = observations.flatMap(({ report }) => report?.replicas ?? []);
    const newest = newestOf(replicas.filter(({ leader }) => leader !== 'none')) ?? newestOf(replicas);
    // The log has three replicas, which may all be on other hosts.
    const isElsewhere = newest === undefined && !this.view.seesAllServers;
    const end = newest?.lastSequence ?? 0;
    this.revisions.record(storageRevision ?? end);
    const metaLeader = observations.find(({ report }) => report?.metaFollowerNames);
    const isIncomplete = (metaLeader?.report?.metaSize ?? observations.length) < observations.length;
    const members = [metaLeader?.name, ...(metaLeader?.report?.metaFollowerNames ?? [])];

    const diagnosisOf = (observed: BrokerObservation): BrokerDiagnosis => {
      const { name, processId, report, storeFailure, hasRoom } = observed;
      const replica = report?.replicas.find(({ stream }) => stream === newest?.stream);
      // A log that was begun while a server was away has no replica there.
      const isPeer = replicas.some(({ stream, peers }) => stream === newest?.stream && peers.includes(name));
      const revision =
        report && (replica?.lastSequence ?? (isPeer || (newest === undefined && !isElsewhere) ? 0 : undefined));
      const isLeftOut =
        isIncomplete && !members.includes(name) && lasts(`${name} left out`, `${processId}`, leftOutAfter);
      const message = isLeftOut ? "JetStream's leader has not added it" : this.problemOf(observed, replica, revision);
      const isStuck =
        revision !== undefined && revision < end && lasts(name, `${processId} at ${revision}`, replicaStuckAfter);
      const isSilent = report === undefined && lasts(name, `${processId} silent`, silentAfter);
      if (!hasRoom) this.hadFullDisk.add(name);
      else if (message === '') this.hadFullDisk.delete(name);
      // nats-server 2.9 can deadlock on a write error before it logs it.
      const isDeadlocked = report === undefined && this.hadFullDisk.has(name);
      const isBroken = storeFailure !== undefined || report?.isEnabled === false || isStuck || isDeadlocked;
      const reason = reasonOf(observed);
      return {
        health: { healthy: message === '', message, reason, version: '', leader: replica?.leader === 'self', revision },
        hasRoom,
        remedy: isBroken ? 'rebuild' : isSilent || isLeftOut || observed.damage ? 'restart' : undefined,
      };
    };
    const isBehind = !isElsewhere && storageRevision !== undefined && end < storageRevision;
    const processes = observations.map(({ processId }) => processId).join();
    return {
      brokers: new Map(observations.map((observed) => [observed.name, diagnosisOf(observed)])),
      isLogStuck: isBehind && lasts('the log', `${processes} at ${end}`, logStuckAfter),
    };
  }

  /** Empty where there is none. */
  private problemOf(
    { report, storeFailure, hasRoom, damage }: BrokerObservation,
    replica: StreamReplica | undefined,
    revision: number | undefined,
  ): string {
    if (!hasRoom) return 'the disk is full';
    if (storeFailure !== undefined) return storeFailure;
    if (damage !== undefined) return damage;
    if (report === undefined) return 'does not answer';
    if (!report.isEnabled) return 'JetStream is disabled';
    if (!report.hasMetaLeader) return 'JetStream has no leader';
    if (replica?.leader === 'none') return 'the registry log has no leader';
    if (revision === undefined || revision >= this.revisions.before(laggingAfter)) return '';
    return `its replica of the registry log is ${this.revisions.latest - revision} revisions behind`;
  }
}

function reasonOf({ report, storeFailure, hasRoom, damage }: BrokerObservation): UnitHealth['reason'] {
  if (!hasRoom) return 'DiskFull';
  return report === undefined && storeFailure === undefined && damage === undefined ? 'Unresponsive' : undefined;
}

function newestOf(replicas: readonly StreamReplica[]): StreamReplica | undefined {
  return replicas.toSorted((a, b) => b.lastSequence - a.lastSequence)[0];
}
