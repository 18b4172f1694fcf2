/** Answers one request with encoded messages: one, where the method is unary. `signal` aborts when the caller leaves. Throws `GrpcError`. */
export type PluginMethod = (request: Uint8Array, signal: AbortSignal) => AsyncIterable<Uint8Array>;

/** Methods by path: `/csi.v1.Node/NodeGetInfo`. */
export type PluginMethods = Readonly<Record<string, PluginMethod>>;

/** The unix sockets of one node. Paths are absolute, of any length. */
export interface PluginSockets {
  /** One call on a connection of its own. Throws `GrpcError`: `unavailable` where nothing listens, `cancelled` when `signal` aborts. */
  call(socket: string, method: string, request: Uint8Array, signal: AbortSignal): AsyncIterable<Uint8Array>;
  /** Listens until stopped, in place of what was at the path. */
  serve(socket: string, methods: PluginMethods): Promise<{ stop(): Promise<void> }>;
  /** The sockets in a folder by path, each with a text that changes when the socket is made anew. */
  list(folder: string): Promise<ReadonlyMap<string, string>>;
  /** Makes the folder, and calls `changed` whenever `list` may have another answer. */
  watch(folder: string, changed: () => void): Promise<{ stop(): void }>;
}
