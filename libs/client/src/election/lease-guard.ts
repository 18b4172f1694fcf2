/** What the work of a leader knows of its Lease. */
export interface LeaseGuard {
  /** The last renewal is older than the renew deadline, as after a stall of the process: another instance may lead by now. */
  readonly isOutlived: boolean;
  /** Why the Lease could not be read or written at the last attempt; `undefined` when it could. */
  readonly problem: string | undefined;
  /** Resolves once the Lease is known to be held. Rejects with `AbortedError` if the term ends first. */
  confirmed(): Promise<void>;
}
