/** What the work of a leader knows of its Lease. */
export interface LeaseGuard {
  /** The last renewal is older than the renew deadline, as after a stall of the process: another instance may lead by now. */
  readonly isOutlived: boolean;
  /** A standby may have taken over early. Storage would then reject this leader's writes, but not what it does outside the API. */
  readonly isOverdue?: boolean;
  /** Why the Lease could not be read or written at the last attempt; `undefined` when it could. */
  readonly problem: string | undefined;
  /** `undefined` while this candidate does not lead. */
  readonly tenure?: Tenure | undefined;
  /** Resolves once the Lease is known to be held. Rejects with `AbortedError` if the term ends first. */
  confirmed(): Promise<void>;
}

/** One uninterrupted time as leader. */
export interface Tenure {
  /** What the leader's writes carry, so that storage can reject them once another instance leads. */
  readonly term: string;
  /** No earlier leader has written after this resourceVersion. */
  readonly inheritedVersion: string;
  /** Reports a write that was rejected for its term. The Lease is then in doubt, and is renewed at once. */
  rejected(): void;
}
