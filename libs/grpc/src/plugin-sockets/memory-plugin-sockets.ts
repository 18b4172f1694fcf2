import { asGrpcError, GrpcCode, GrpcError } from '../server/grpc-error.ts';
import type { PluginMethods, PluginSockets } from './plugin-sockets.ts';

interface Listener {
  readonly methods: PluginMethods;
  readonly identity: string;
  readonly gone: AbortController;
}

/** The sockets of a simulated node: plugins and kubelet meet in one process, in virtual time too. */
export class MemoryPluginSockets implements PluginSockets {
  private readonly listeners = new Map<string, Listener>();
  private readonly watchers = new Set<() => void>();
  private served = 0;

  async *call(socket: string, method: string, request: Uint8Array, signal: AbortSignal): AsyncIterable<Uint8Array> {
    const listener = this.listeners.get(socket);
    if (listener === undefined) throw new GrpcError(GrpcCode.unavailable, `nothing listens at ${socket}`);
    const handle = listener.methods[method];
    if (handle === undefined) throw new GrpcError(GrpcCode.unimplemented, `unknown method ${method}`);
    const left = new AbortController();
    const over = AbortSignal.any([signal, listener.gone.signal, left.signal]);
    // `once`: Node keeps a signal of `any` that has a listener, aborted or not, for as long as one of its sources lives.
    const ended = new Promise<undefined>((resolve) =>
      over.addEventListener('abort', () => resolve(undefined), { once: true }),
    );
    const answers = handle(request, over)[Symbol.asyncIterator]();
    try {
      while (!over.aborted) {
        const next = await Promise.race([ended, answers.next()]);
        if (next?.done) return;
        if (next) yield next.value;
      }
    } catch (error) {
      throw asGrpcError(error);
    } finally {
      left.abort();
    }
    throw new GrpcError(
      signal.aborted ? GrpcCode.cancelled : GrpcCode.unavailable,
      `the call to ${socket} was cut off`,
    );
  }

  async serve(socket: string, methods: PluginMethods): Promise<{ stop(): Promise<void> }> {
    const listener = { methods, identity: String(++this.served), gone: new AbortController() };
    this.listeners.set(socket, listener);
    this.tellWatchers();
    return {
      stop: async () => {
        listener.gone.abort();
        if (this.listeners.get(socket) === listener) this.listeners.delete(socket);
        this.tellWatchers();
      },
    };
  }

  async list(folder: string): Promise<ReadonlyMap<string, string>> {
    const inFolder = [...this.listeners].filter(([path]) => path.slice(0, path.lastIndexOf('/')) === folder);
    return new Map(inFolder.map(([path, { identity }]) => [path, identity]));
  }

  async watch(_folder: string, changed: () => void): Promise<{ stop(): void }> {
    this.watchers.add(changed);
    return { stop: () => this.watchers.delete(changed) };
  }

  private tellWatchers(): void {
    for (const changed of this.watchers) changed();
  }
}
