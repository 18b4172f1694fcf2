/** One server's copies of the event streams, as it reports them to the others. Plain data. */
export interface CopyReport {
  readonly name: string;
  /** It runs, stores messages, and knows the leaders of JetStream and of its streams. */
  readonly isServing: boolean;
  /** Its files have all events that it claims to have. */
  readonly isIntact: boolean;
  /** It waits to replace its Raft logs. */
  readonly isForgetful: boolean;
  /** By the name of the stream. `last` is from the files, and `first` from the running server. */
  readonly streams: Readonly<Record<string, { readonly first?: number | undefined; readonly last: number }>>;
}

/** Another server's files, on this host or through the launcher of another. Both calls reject where that is unreachable. */
export interface PeerCopy {
  report(): Promise<CopyReport>;
  /** As `StreamFiles.recordsFrom`. */
  recordsFrom(stream: string, sequence: number): Promise<readonly Buffer[]>;
}

/** `undefined` for each that is unreachable. */
export function reportsOf(peers: readonly PeerCopy[]): Promise<(CopyReport | undefined)[]> {
  return Promise.all(peers.map((peer) => peer.report().catch(() => undefined)));
}
