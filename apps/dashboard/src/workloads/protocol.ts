import type { ObjectRef } from '@orrery/history';

/** A pod, a node, or an object with a selector of pods. `namespace` is empty for a node. */
export type WorkloadRef = ObjectRef;

export interface LogsQuery extends WorkloadRef {
  /** Of each container's run before its last restart. */
  readonly previous: boolean;
  /** As many lines of each container as the page keeps, instead of the last few. */
  readonly older?: boolean | undefined;
}

export interface PodLogLine {
  /** `POD/CONTAINER`. */
  readonly source: string;
  /** RFC 3339 with nine digits, so that texts sort as times do. */
  readonly time: string;
  readonly text: string;
}

export interface LogSource {
  readonly name: string;
  readonly state: 'following' | 'ended' | 'failed';
  readonly problem?: string | undefined;
}

/** What is new since the last batch, and the present state of the rest. */
export interface LogBatch {
  readonly lines: readonly PodLogLine[];
  /** Lines that came too fast. */
  readonly dropped: number;
  readonly sources: readonly LogSource[];
  /** Containers beyond the limit of streams. */
  readonly leftOut: number;
  /** There may be older lines than those that were sent. */
  readonly isCut: boolean;
  readonly problem: string | undefined;
}

export interface ShellTarget {
  readonly pod: string;
  readonly container: string;
}

export interface ShellQuery extends ShellTarget {
  readonly namespace: string;
  readonly command: readonly string[];
}

/** `started` comes first and `exit` last. */
export type ShellMessage =
  | { readonly type: 'started' }
  | { readonly type: 'output'; readonly base64: string }
  | { readonly type: 'exit'; readonly failure: string | undefined };

export interface Amounts {
  readonly cores: number;
  /** The working set. */
  readonly bytes: number;
}

/** One look at what a node, the containers of a pod, or the pods of a workload use. */
export interface UsageSample {
  readonly source: 'metrics API' | 'kubelet';
  readonly parts: readonly (Amounts & { readonly name: string })[];
  /** Requests of the pods, or what a node has to allocate. 0: none. */
  readonly reference: Amounts & { readonly name: string };
  /** Pods that run and were not measured. */
  readonly unmeasured: number;
}
