/** The log lacks something that was durable. Nothing was changed. */
export class WalDamageError extends Error {}

/** What was safe on disk cannot be read any more. */
export class WalCorruptedError extends WalDamageError {
  override readonly name = 'WalCorruptedError';
  constructor(
    readonly segment: string,
    /** Of the first byte that cannot be trusted. */
    readonly offset: number,
    readonly reason: string,
    /** Only the end is lost: without its end mark, the log would open. */
    readonly isShortened = false,
  ) {
    super(`the write-ahead log is damaged: ${segment} at byte ${offset}: ${reason}`);
  }
}

/** The log begins behind what the newest readable snapshot holds. */
export class WalGapError extends WalDamageError {
  override readonly name = 'WalGapError';
  constructor(
    /** 0: there is no readable snapshot. */
    readonly snapshotIndex: number,
    readonly logStartsAfter: number,
  ) {
    super(
      `the write-ahead log begins after entry ${logStartsAfter}, but the newest readable snapshot ends at ${snapshotIndex}`,
    );
  }
}
