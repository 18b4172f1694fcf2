import { type Cri, CriError, containerEventTypes } from '@orrery/cri';
import type * as cri from '@orrery/proto/cri';
import type { Logger, Milliseconds, Timer, Timers } from '@orrery/runtime';
import { podUidLabel } from '../cri/pod-labels.ts';
import type { NodeContext } from './node-context.ts';

const relistInterval: Milliseconds = 1_000;
/** Beside a stream of events, as upstream's evented PLEG: a runtime drops events when its buffer is full. */
const resyncInterval: Milliseconds = 300_000;
const reconnectDelay: Milliseconds = 500;
/** CRI-O with its events switched off ends each stream at once, without an error. */
const emptyStreamsMax = 5;

/** What the workers have seen of sandboxes and containers, by their ids. */
export interface KnownRuns {
  /** Whether the pod's worker knows that this one has started, or will without being woken. */
  seesStart(podUid: string, id: string): boolean;
  /** The uid of the pod that has it. */
  podOf(id: string): string | undefined;
}

/**
 * Tells which pods changed in the runtime: from its stream of events, or, where the runtime has none, from a list every second.
 * `changed(undefined)`: everything may have changed.
 */
export class RuntimeEvents {
  private readonly abort = new AbortController();
  private relistTimer: Timer | undefined;
  /** State of each sandbox and container at the last list, by id. */
  private listed = new Map<string, { uid: string; state: number }>();
  private running: Promise<void> | undefined;
  /** On the monotonic clock. */
  private listedAt: Milliseconds | undefined;
  private readonly cri: Cri;
  private readonly timers: Timers;
  private readonly logger: Logger;

  constructor(
    private readonly context: Pick<NodeContext, 'cri' | 'host' | 'durations'>,
    private readonly changed: (podUid: string | undefined) => void,
    private readonly known: KnownRuns,
  ) {
    this.cri = context.cri;
    ({ timers: this.timers, logger: this.logger } = context.host);
  }

  start(): void {
    this.relistTimer ??= this.timers.every(resyncInterval, () => void this.relist(), {
      period: resyncInterval,
      onSkipped: () => {
        this.listedAt = undefined;
      },
    });
    this.running ??= this.follow();
  }

  async stop(): Promise<void> {
    this.abort.abort();
    this.relistTimer?.cancel();
    await this.running;
  }

  private async follow(): Promise<void> {
    const { signal } = this.abort;
    let emptyStreams = 0;
    while (!signal.aborted) {
      try {
        for await (const event of this.cri.getContainerEvents({}, signal)) {
          if (isStart(event) && this.known.seesStart(uidOf(event) ?? '', event.containerId)) continue;
          emptyStreams = 0;
          // The event of a removed sandbox names no pod.
          const uid = uidOf(event) ?? this.known.podOf(event.containerId);
          if (uid !== undefined || !isRemoval(event)) this.changed(uid);
        }
        if (++emptyStreams >= emptyStreamsMax) throw new CriError('unimplemented', 'the runtime sends no events');
      } catch (error) {
        if (signal.aborted) return;
        if (error instanceof CriError && error.code === 'unimplemented') {
          this.relistTimer?.cancel();
          this.relistTimer = this.timers.every(relistInterval, () => void this.relist());
          return;
        }
        this.logger.debug('runtime events interrupted', { error });
      }
      if (await this.reachedAgain()) this.changed(undefined);
    }
  }

  /** Waits until the runtime answers; false when stopped before. */
  private async reachedAgain(): Promise<boolean> {
    const { signal } = this.abort;
    for (;;) {
      await this.timers.sleep(reconnectDelay, signal).catch(() => undefined);
      if (signal.aborted) return false;
      try {
        await this.cri.version({ version: '0.1.0' });
        return true;
      } catch (error) {
        this.logger.debug('runtime not reached', { error });
      }
    }
  }

  private async relist(): Promise<void> {
    const { host, durations } = this.context;
    const startedAt = host.clock.monotonic();
    if (this.listedAt !== undefined) durations.relistInterval.since(this.listedAt);
    this.listedAt = startedAt;
    try {
      const [sandboxes, containers] = await Promise.all([
        this.cri.listPodSandbox({ filter: undefined }),
        this.cri.listContainers({ filter: undefined }),
      ]);
      const now = new Map<string, { uid: string; state: number }>();
      for (const { id, labels, state } of [...sandboxes.items, ...containers.containers]) {
        now.set(id, { uid: labels[podUidLabel] ?? '', state });
      }
      for (const uid of changedPods(this.listed, now)) this.changed(uid);
      this.listed = now;
    } catch (error) {
      this.logger.debug('runtime not listed', { error });
    }
    durations.relist.since(startedAt);
  }
}

function changedPods(
  before: ReadonlyMap<string, { uid: string; state: number }>,
  now: ReadonlyMap<string, { uid: string; state: number }>,
): Set<string> {
  const pods = new Set<string>();
  for (const [id, { uid, state }] of now) if (before.get(id)?.state !== state) pods.add(uid);
  for (const [id, { uid }] of before) if (!now.has(id)) pods.add(uid);
  pods.delete('');
  return pods;
}

function isStart({ containerEventType: type }: cri.ContainerEventResponse): boolean {
  return type === containerEventTypes.created || type === containerEventTypes.started;
}

function isRemoval({ containerEventType }: cri.ContainerEventResponse): boolean {
  return containerEventType === containerEventTypes.deleted;
}

function uidOf({ podSandboxStatus, containersStatuses }: cri.ContainerEventResponse): string | undefined {
  const labelled = podSandboxStatus?.labels[podUidLabel] ?? podSandboxStatus?.metadata?.uid;
  return labelled || containersStatuses[0]?.labels[podUidLabel];
}
