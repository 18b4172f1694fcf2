import { describeGrpcError, type PluginSockets, serviceClient } from '@orrery/grpc/plugins';
import { type Host, holdTime, type Milliseconds, nextBackoffDelay, sleepOrStop } from '@orrery/runtime';
import { pathOnNode, standardFolder } from './standard-folder.ts';

/** A plugin that has announced itself. */
export interface Plugin {
  readonly name: string;
  /** Where it serves, on the machine. */
  readonly socket: string;
  readonly versions: readonly string[];
  /** The kubelet's folder as the plugin sees it. */
  readonly kubeletFolder: string;
  /** Aborts when the plugin's registration socket goes, and when the kubelet stops. */
  readonly signal: AbortSignal;
}

/** Takes the plugins of one type. During an update of a plugin two of one name are registered. */
export interface PluginHandler {
  /** Throwing refuses the plugin: it is told why, and is asked again later. */
  register(plugin: Plugin): Promise<void>;
  /** Gets the object that `register` got. Not called when the kubelet stops. */
  deregister(plugin: Plugin): Promise<void>;
}

const timeoutMs: Milliseconds = 10_000;
const retryDelayMin: Milliseconds = 100;
const retryDelayMax: Milliseconds = 120_000;

/** Finds the plugins that put a socket into `plugins_registry`, and hands each to the handler of its type. One that hangs holds up no other. */
export class PluginWatcher {
  /** By path and identity of the socket; aborted when it is gone. */
  private readonly present = new Map<string, AbortController>();
  private watch: { stop(): void } | undefined;
  private looking = Promise.resolve();
  private stopped = false;

  /** `folder` is the kubelet's. `handlers` are by type: `CSIPlugin`, `DRAPlugin`. */
  constructor(
    private readonly sockets: PluginSockets,
    private readonly folder: string,
    private readonly host: Pick<Host, 'timers' | 'logger' | 'death'>,
    private readonly handlers: Readonly<Record<string, PluginHandler>>,
  ) {}

  async start(): Promise<void> {
    const registry = `${this.folder}/plugins_registry`;
    const look = () => {
      this.looking = this.looking
        .then(async () => this.compare(await this.sockets.list(registry)))
        .catch((error: unknown) => this.host.logger.warn('plugins not listed', { error }));
    };
    this.watch = await this.sockets.watch(registry, look);
    this.host.death?.addEventListener('abort', () => void this.stop(), { once: true });
    look();
  }

  async stop(): Promise<void> {
    this.stopped = true;
    this.watch?.stop();
    for (const gone of this.present.values()) gone.abort();
    await this.looking;
  }

  private compare(sockets: ReadonlyMap<string, string>): void {
    if (this.stopped) return;
    const found = new Map([...sockets].map(([path, identity]) => [`${path} ${identity}`, path]));
    for (const [key, gone] of this.present) {
      if (found.has(key)) continue;
      this.present.delete(key);
      gone.abort();
    }
    for (const [key, socket] of found) {
      if (this.present.has(key)) continue;
      const gone = new AbortController();
      this.present.set(key, gone);
      void this.follow(socket, gone.signal);
    }
  }

  private async follow(socket: string, signal: AbortSignal): Promise<void> {
    for (let delay = retryDelayMin; !signal.aborted; delay = nextBackoffDelay(delay, retryDelayMax)) {
      try {
        await this.keepRegistered(socket, signal);
      } catch (error) {
        if (!this.stopped) this.host.logger.warn('plugin not registered', { socket, error });
        await sleepOrStop(this.host.timers, delay, signal);
      }
    }
  }

  /** Resolves when the socket has gone. */
  private async keepRegistered(socket: string, signal: AbortSignal): Promise<void> {
    const { RegistrationDefinition } = await holdTime(this.host.timers, import('@orrery/proto/plugin-registration'));
    const { sockets, folder, host } = this;
    const client = serviceClient(RegistrationDefinition, { sockets, socket, timers: host.timers, timeoutMs, signal });
    const { type, name, endpoint, supportedVersions: versions } = await client.getInfo({});
    const told = endpoint || socket;
    const served = pathOnNode(told, folder);
    const plugin = { name, socket: served, versions, kubeletFolder: served === told ? folder : standardFolder, signal };
    const handler = Object.hasOwn(this.handlers, type) ? this.handlers[type] : undefined;
    try {
      if (handler === undefined) throw new Error(`no handler registered for plugin type: ${type} at socket ${socket}`);
      await handler.register(plugin);
    } catch (error) {
      await client.notifyRegistrationStatus({ error: `RegisterPlugin error -- ${describeGrpcError(error)}` });
      throw error;
    }
    try {
      await client.notifyRegistrationStatus({ pluginRegistered: true });
      if (!signal.aborted) await new Promise((resolve) => signal.addEventListener('abort', resolve, { once: true }));
    } finally {
      if (!this.stopped) await handler.deregister(plugin);
    }
  }
}
