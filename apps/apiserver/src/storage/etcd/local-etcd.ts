/** An etcd in the API server's own process. It takes and returns the messages of etcd's gRPC API as objects. */
export interface LocalEtcd {
  /** Once it is false, the same data is served at the configured endpoints. */
  readonly isOpen: boolean;
  /** `path` is that of a unary gRPC method. An error has the gRPC status as its `code`. */
  call(path: string, request: object): Promise<unknown>;
  /** The responses of one watch, until `signal` aborts or this closes. */
  watch(create: object, signal: AbortSignal): AsyncIterable<unknown>;
}
