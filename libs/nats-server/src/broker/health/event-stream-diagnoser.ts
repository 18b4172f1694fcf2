import { streamKeyOf } from '@orrery/bus';
import { type Clock, type Milliseconds, parseTime } from '@orrery/runtime';
import type { EventReplica } from '../../server/jet-stream-report.ts';
import { hasNewGaps } from '../../stream-rebuild/merge-copies.ts';
import { type BrokerObservation, isWorking } from './broker-diagnoser.ts';
import type { KnownStreams } from './known-streams.ts';
import { Stalls } from './stalls.ts';

/** Of one copy, while the stream can be read. Longer than an election. */
const unhealthyAfter: Milliseconds = 10_000;
/** Counted only while no fault explains it. */
const stuckAfter: Milliseconds = 30_000;

interface StreamEnd {
  readonly lastSequence: number;
  readonly lastTime?: string | undefined;
}

export interface EventStreamDiagnosis {
  /** By the name of the server. */
  readonly problems: ReadonlyMap<string, string>;
  /** Why the streams need a rebuild. */
  readonly stuck: string | undefined;
  /** The servers that have every event that was known at the previous probe, under a leader that serves. */
  readonly healthyCopies: readonly string[];
  /** The servers that can store messages, with or without a leader. */
  readonly working: readonly string[];
}

/** Derives the health of users' event streams from consecutive observations. */
export class EventStreamDiagnoser {
  private readonly stalls: Stalls;

  constructor(
    private readonly serverCount: number,
    private readonly known: KnownStreams,
    clock: Pick<Clock, 'monotonic'>,
  ) {
    this.stalls = new Stalls(clock);
  }

  /** `stored`: the streams on any server's disk. */
  diagnose(observations: readonly BrokerObservation[], stored: readonly string[]): EventStreamDiagnosis {
    const lasts = this.stalls.nextRound();
    const working = observations.filter(isWorking);
    const serving = working.filter(({ report }) => report?.hasMetaLeader);
    const isFaultless = working.length === this.serverCount && !working.some(({ isIsolated }) => isIsolated);
    const problems = new Map<string, string>();
    const healthy = new Set(serving.map(({ name }) => name));
    let stuck: string | undefined;
    for (const stream of new Set([...stored, ...this.known.all.keys()])) {
      const replicas = serving.flatMap((observed) => replicaOf(observed, stream) ?? []);
      const copies = working.flatMap((observed) => replicaOf(observed, stream) ?? []);
      if (this.hasDiverged(stream, copies)) this.known.distrust(stream, copies);
      const isDistrusted = this.known.all.get(stream)?.redelivers === true;
      // A stream that is being created has no events to read.
      const isUnreadable = this.known.all.has(stream) && !replicas.some(({ leader }) => leader === 'self');
      for (const observed of working) {
        const own = replicaOf(observed, stream);
        const problem = isDistrusted ? 'has diverged' : this.problemOf(own, replicas);
        if (problem === undefined) continue;
        const message = `the event stream ${streamKeyOf(stream).name} ${problem}`;
        // A replica that is catching up is not stuck.
        const progress = own && this.isBehind(own) ? own.lastSequence : '';
        const [condition, state] = [`${observed.name} ${stream}`, `${observed.processId} ${progress}`];
        healthy.delete(observed.name);
        const hasLasted = lasts(condition, state, unhealthyAfter);
        if (isDistrusted || isUnreadable || hasLasted) problems.set(observed.name, message);
        if (isDistrusted || (isFaultless && lasts(`${condition} stuck`, state, stuckAfter))) stuck = message;
      }
      for (const copy of copies) this.known.record(copy);
    }
    return {
      problems,
      stuck,
      healthyCopies: [...healthy],
      working: working.map(({ name }) => name),
    };
  }

  /** `all`: the replicas on the servers that know JetStream's leader. */
  private problemOf(own: EventReplica | undefined, all: readonly EventReplica[]): string | undefined {
    if (own === undefined) return 'is missing';
    if (own.leader === 'none' || !all.includes(own) || !all.some(({ leader }) => leader === 'self'))
      return 'has no leader';
    if (this.isBehind(own)) return `lacks the events after ${own.lastSequence}`;
    const consumers = all.flatMap((replica) => replica.consumers);
    const led = new Set(consumers.filter(({ leader }) => leader === 'self').map(({ name }) => name));
    const leaderless = own.consumers.find(({ name }) => !led.has(name));
    return leaderless && `has no leader for its consumer ${leaderless.name}`;
  }

  private isBehind({ stream, lastSequence }: EventReplica): boolean {
    return lastSequence < (this.known.all.get(stream)?.lastSequence ?? 0);
  }

  /** Its copies contradict each other, or what was seen before. */
  private hasDiverged(stream: string, copies: readonly EventReplica[]): boolean {
    const known = this.known.all.get(stream) ?? { lastSequence: 0 };
    if (copies.some(({ gaps = 0 }) => hasNewGaps(stream, gaps, known))) return true;
    // One of several servers may only be behind, unless its last event is newer.
    const hasGoneBack = (copy: StreamEnd) =>
      copy.lastSequence < known.lastSequence && (this.serverCount === 1 || timeOf(copy) > timeOf(known));
    return copies.some((copy) => hasGoneBack(copy) || [known, ...copies].some((other) => disagree(copy, other)));
  }
}

/** An event has the same sequence and time in all copies. */
function disagree(one: StreamEnd, other: StreamEnd): boolean {
  if (!one.lastTime || !other.lastTime) return false;
  if (one.lastSequence === other.lastSequence) return one.lastTime !== other.lastTime;
  // Only a clock with nanoseconds gives no two events the same time.
  return one.lastTime === other.lastTime && /\.\d{8}/.test(one.lastTime);
}

function timeOf({ lastTime = '' }: StreamEnd): number {
  return parseTime(lastTime) ?? Number.NaN;
}

function replicaOf({ report }: BrokerObservation, stream: string): EventReplica | undefined {
  return report?.eventReplicas?.find((replica) => replica.stream === stream);
}
