import { GrpcError, type MemoryGrpcServer, type MemoryStream } from '@orrery/grpc';
import { etcdserverpb, mvccpb } from '@orrery/proto/etcd';
import type { Milliseconds, Random, Timers } from '@orrery/runtime';
import type { Held } from '../checker/key-group-model.ts';
import { Violation } from '../checker/violation.ts';
import { GROUP_PREFIX } from './group-client.ts';
import { keyName, uidOf } from './storage-client.ts';

/** One change, as a watcher was told of it. */
export interface WatchedChange {
  readonly revision: number;
  /** Without the prefix that all watched keys have. */
  readonly key: string;
  /** Undefined: it was deleted. */
  readonly held: Held | undefined;
  readonly previous: Held | undefined;
}

/** What a watcher has been told without a gap: all changes from `from` up to and with `to`. */
export interface WatchedStretch {
  readonly from: number;
  to: number;
  readonly changes: WatchedChange[];
  /**
   * Revisions with which a watch began. Where one is that of the compaction, a watch gets its changes without their previous
   * values, as in etcd.
   */
  readonly beginnings: Set<number>;
}

export interface StoreWatcherParts {
  readonly name: string;
  readonly random: Random;
  readonly timers: Timers;
  readonly now: () => Milliseconds;
  /** The etcd APIs of those whose processes run now. */
  readonly members: () => readonly MemoryGrpcServer[];
  readonly report: (error: unknown) => void;
}

const RANGE = { key: Buffer.from(GROUP_PREFIX), rangeEnd: Buffer.from(`${GROUP_PREFIX.slice(0, -1)}0`) };
const LOOK_MS = 500;
/** How long a watcher stays with one member at most. */
const STAY_MS_MAX = 60_000;
const BEHIND_MS_MAX = 3_000;
const STALL_CHANCE = 0.4;

/**
 * Watches all groups through etcd's API, now at this member, now at that one, and goes on each time where it was, as the caches of API servers do when a connection
 * breaks. Insists on order; that nothing is missing is checked in the end.
 */
export class StoreWatcher {
  /** Where one ends and the next begins, history had been compacted away. */
  readonly stretches: WatchedStretch[] = [newStretch(1)];
  #stream: MemoryStream<etcdserverpb.WatchRequest> | undefined;
  #isStopped = false;
  /** The first revision that it has not been told of. */
  #next = 1;

  constructor(private readonly parts: StoreWatcherParts) {}

  get position(): number {
    return this.#next - 1;
  }

  stop(): void {
    this.#isStopped = true;
  }

  async run(): Promise<void> {
    const { timers, random, members } = this.parts;
    while (!this.#isStopped) {
      const running = members();
      const chosen = running[random.integer(Math.max(1, running.length))];
      if (chosen !== undefined) await this.#stayWith(chosen);
      await timers.sleep(LOOK_MS);
    }
  }

  /** Sometimes it reads nothing for a whole stay, so that a compaction overtakes it while a progress request waits. */
  async #stayWith(member: MemoryGrpcServer): Promise<void> {
    const { timers, random, now, members } = this.parts;
    const stalls = random.next() < STALL_CHANCE;
    const until = now() + (stalls ? 1 : random.next()) * STAY_MS_MAX;
    this.#begin(member, stalls);
    if (stalls) this.#stream?.pause();
    while (this.#stream !== undefined && now() < until) {
      await timers.sleep(LOOK_MS);
      if (!members().includes(member)) break;
      if (random.next() < 0.1) this.#stream?.send({ requestUnion: { $case: 'progressRequest', value: {} } });
    }
    if (stalls && members().includes(member)) {
      this.#stream?.resume();
      await timers.sleep(0);
    }
    this.#end();
  }

  #begin(member: MemoryGrpcServer, stalls: boolean): void {
    const startRevision = this.#next;
    this.#stretch.beginnings.add(startRevision);
    const stream = member.open(etcdserverpb.WatchService.watch, (response) => {
      // What a member says after the watcher has left it, or after its process died, reaches nobody.
      if (this.#stream !== stream) return;
      try {
        this.#take(response, startRevision);
        if (!stalls && response.events.length > 0 && this.parts.random.next() < 0.05) this.#fallBehind();
      } catch (error) {
        this.parts.report(error);
      }
    });
    this.#stream = stream;
    void stream.ended
      .catch((error: unknown) => {
        // A learner rejects watches.
        if (!(error instanceof GrpcError)) this.parts.report(error);
      })
      .then(() => this.#stream === stream && this.#end());
    const value = etcdserverpb.WatchCreateRequest.fromPartial({ ...RANGE, startRevision, prevKv: true });
    stream.send({ requestUnion: { $case: 'createRequest', value } });
  }

  #end(): void {
    this.#stream?.close();
    this.#stream = undefined;
  }

  #take({ header, created, compactRevision, events }: etcdserverpb.WatchResponse, startRevision: number): void {
    if (created) return;
    if (compactRevision > 0) {
      this.#skipTo(compactRevision);
      return;
    }
    const revision = header?.revision ?? 0;
    if (events.length > 0) this.#takeEvents(events, revision);
    else if (revision < Math.max(startRevision, this.position)) {
      const detail = `${this.parts.name} began at ${startRevision}, was at ${this.position}, and got ${revision}`;
      throw new Violation('progress does not go back', detail);
    }
    this.#next = Math.max(this.#next, revision + 1);
    this.#stretch.to = this.position;
  }

  #takeEvents(events: readonly mvccpb.Event[], revision: number): void {
    const stretch = this.#stretch;
    for (const change of events.map(watched)) {
      const last = Math.max(this.position, stretch.changes.at(-1)?.revision ?? 0);
      if (change.revision <= last || change.revision > revision) {
        const detail = `${this.parts.name} got ${change.revision} after ${last}, in a response up to ${revision}`;
        throw new Violation('watches are in order and repeat nothing', detail);
      }
      stretch.changes.push(change);
    }
  }

  #fallBehind(): void {
    const { timers, random } = this.parts;
    const stream = this.#stream;
    stream?.pause();
    timers.after(random.next() * BEHIND_MS_MAX, () => stream?.resume());
  }

  /** Goes on with the compacted revision itself, whose changes a watch still gets. */
  #skipTo(compactRevision: number): void {
    if (compactRevision <= this.position) {
      const detail = `${this.parts.name} had reached ${this.position}, and the compaction is said to be at ${compactRevision}`;
      throw new Violation('only a watch that has missed compacted changes is cancelled', detail);
    }
    this.#next = compactRevision;
    this.stretches.push(newStretch(this.#next));
    this.#end();
  }

  get #stretch(): WatchedStretch {
    return this.stretches.at(-1) as WatchedStretch;
  }
}

function newStretch(from: number): WatchedStretch {
  return { from, to: from - 1, changes: [], beginnings: new Set() };
}

function watched({ type, kv, prevKv }: mvccpb.Event): WatchedChange {
  return {
    revision: kv?.modRevision ?? 0,
    key: keyName(kv?.key ?? new Uint8Array()).slice(GROUP_PREFIX.length),
    held: type === mvccpb.Event_EventType.DELETE ? undefined : heldOf(kv),
    previous: heldOf(prevKv),
  };
}

function heldOf(kv: mvccpb.KeyValue | undefined): Held | undefined {
  return kv === undefined ? undefined : { value: uidOf(kv.value), version: kv.version };
}
