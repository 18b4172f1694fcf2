import type { Pod } from '@orrery/api/objects';
import type { Moment, Operation, RejectedRequest, WatchPeriod, WebhookCalls } from '@orrery/history';

/** What is known about a cluster besides its objects. An absent field means unknown, not none. */
export interface Observations {
  /** Services without a running instance (`scheduler`), and stopped instances (`kubelet-node-1`). */
  readonly stoppedServices?: readonly string[] | undefined;
  readonly faults?: readonly ObservedFault[] | undefined;
  readonly isClockPaused?: boolean | undefined;
  /** Those since the last replacement, which may have turned the clock back. */
  readonly advances?: readonly ObservedAdvance[] | undefined;
  /** The newest restore, fork or import, if it has succeeded. */
  readonly replacement?: ObservedReplacement | undefined;
  /** Oldest first. */
  readonly rejections?: readonly RejectedRequest[] | undefined;
  /** Of custom resources, by clients that may be their controllers. */
  readonly watches?: readonly WatchPeriod[] | undefined;
  /** Of each webhook whose newest call, by any API server, has failed. */
  readonly webhookFailures?: readonly WebhookCalls[] | undefined;
  /** By the uid of a failed Job: its last pod, before that was deleted. */
  readonly deletedJobPods?: ReadonlyMap<string, Pod> | undefined;
  /** By uid. */
  readonly writePatterns?: ReadonlyMap<string, WritePattern> | undefined;
}

export interface ObservedFault {
  /** As the command line has it: `kill pod=web-0`. */
  readonly subject: string;
  /** Instances, or pods as `namespace/name`. */
  readonly targets: readonly string[];
  readonly user: string;
  readonly startMs: number;
  /** Absent while it is active. */
  readonly endMs?: number | undefined;
}

/** An advance of the clock that has ended. */
export interface ObservedAdvance {
  /** As it was requested: `3h`. */
  readonly duration: string;
  readonly startMs: number;
  readonly endMs: number;
}

export interface ObservedReplacement {
  readonly kind: Operation['kind'];
  /** The snapshot or the origin; empty if it has no name. */
  readonly subject: string;
  readonly endMs: number;
}

/** What the recent writes of the object with this uid show. */
export type WritePattern = (FieldFight | HotLoop) & { readonly uid: string };

export interface FieldFight {
  readonly type: 'fight';
  readonly field: string;
  /** Oldest first, by two writers in turn. */
  readonly turns: readonly (Moment & { readonly writer: string; readonly value: unknown })[];
}

export interface HotLoop {
  readonly type: 'loop';
  readonly writer: string;
  /** What the last write changed. */
  readonly fields: readonly string[];
  /** The writes in the `durationMs` up to `lastMs`. */
  readonly count: number;
  readonly durationMs: number;
  readonly lastMs: number;
}
