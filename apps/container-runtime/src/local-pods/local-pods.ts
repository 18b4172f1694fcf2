import type { Duplex } from 'node:stream';
import { isDeepStrictEqual } from 'node:util';
import type { ApiClient } from '@orrery/client';
import { errorMessage, invariant, Turns } from '@orrery/runtime';
import type { ImageMapping, LocalPodAccess, LocalProcess, RunMode } from '@orrery/service';
import type { NetworkedCluster } from '../local-network/local-network.ts';
import type { BinaryWatch, Build } from '../local-process/binary-watch.driver.ts';
import { BinariesInImages } from './binaries-in-images.ts';
import { ImageMappingError, ImageMappings } from './image-mappings.ts';
import type { LocalHost } from './local-host.driver.ts';

export interface LocalPodsOptions {
  /** Absolute, and for local pods alone. Only persistent volumes stay in it after `stop`. */
  readonly directory: string;
  /** Default `auto`: `namespaces` where the host allows them. */
  readonly mode?: RunMode | 'auto' | undefined;
  /** The nodes have real containers, in which the binaries run. `mode` then means nothing. */
  readonly hasImages?: boolean;
  /** For many short-lived clusters: the owner has checked that the host allows `mode`, and no binary is watched for rebuilds. */
  readonly isPrechecked?: boolean;
  /** Where the API server listens on this host. */
  readonly apiServer: { readonly host: string; readonly port: number };
  /** An administrator's client. It releases the Leases of a process that a rebuild has replaced. */
  readonly client?: () => ApiClient | Promise<ApiClient>;
  /** Whether the owner has loaded an image without mapping it. */
  readonly isLoaded?: ((image: string) => boolean) | undefined;
}

interface LocalContainerInfo {
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
  /** As its mapping spells it. */
  readonly image: string;
  /** On the host. Absent while its script has not started the binary. */
  readonly pid?: number | undefined;
}

export interface LocalPodsListing {
  readonly mappings: readonly ImageMapping[];
  /** Absent before the first mapping, and with real containers. */
  readonly mode?: RunMode | undefined;
  /** Why it is that mode. */
  readonly reason?: string | undefined;
  /** Those that run. */
  readonly containers: readonly LocalContainerInfo[];
}

/** A cluster's image mappings, and its pods that run a local binary. It starts nothing before the first mapping. */
export class LocalPods implements LocalPodAccess {
  readonly inImages = new BinariesInImages(() => this.options?.client?.());
  private readonly mappings = new ImageMappings<BinaryWatch>();
  private readonly listeners = new Set<() => void>();
  private readonly turns = new Turns();
  private options: LocalPodsOptions | undefined;
  private started: LocalHost | undefined;
  private isStopped = false;

  constructor(private readonly cluster: NetworkedCluster) {}

  get directory(): string | undefined {
    return this.options?.directory;
  }

  get hasMappings(): boolean {
    return this.mappings.size > 0;
  }

  get hasImages(): boolean {
    return this.options?.hasImages === true;
  }

  get hasProcesses(): boolean {
    return this.running.length > 0;
  }

  /** For the runtimes, once an image has been mapped. */
  get host(): LocalHost {
    invariant(this.started !== undefined, 'no image has been mapped');
    return this.started;
  }

  /** The first mapping fixes the options. */
  configure(options: LocalPodsOptions): void {
    if (!this.started) this.options = options;
  }

  /**
   * Running containers of the image restart, unless the mapping is unchanged. They wait for a binary that does not exist yet. Rejects with
   * `ImageMappingError`.
   */
  map(mapping: ImageMapping): Promise<void> {
    return this.turns.take('', async () => {
      if (!this.options || this.isStopped) throw new ImageMappingError('this cluster cannot run local binaries now');
      const previous = this.mappings.get(mapping.image);
      if (isDeepStrictEqual(previous?.mapping, mapping)) return;
      const { BinaryWatch } = await import('../local-process/binary-watch.driver.ts');
      const { LocalHost } = await import('./local-host.driver.ts');
      const watch = new BinaryWatch(mapping, () => this.changed());
      try {
        if (this.options.isPrechecked) watch.pin();
        else await watch.start();
        if (!this.options.hasImages) this.started ??= await LocalHost.start(this.options, this.cluster);
        this.mappings.set(mapping.image, watch);
      } catch (cause) {
        watch.stop();
        throw new ImageMappingError(errorMessage(cause), { cause });
      }
      previous?.stop();
      this.changed();
    });
  }

  /** Running containers of the image restart as simulated ones. False if it was not mapped. */
  unmap(image: string): Promise<boolean> {
    return this.turns.take('', async () => {
      this.mappings.get(image)?.stop();
      const wasMapped = this.mappings.delete(image);
      this.changed();
      return wasMapped;
    });
  }

  list(): LocalPodsListing {
    const mappings = this.mappings.all.map(({ mapping }) => mapping);
    if (this.options?.hasImages)
      return {
        mappings,
        containers: this.inImages.running.map(({ build, ...names }) => ({ ...names, image: build.mapping.image })),
      };
    return {
      mappings,
      mode: this.started?.mode,
      reason: this.started?.reason,
      containers: this.running.map(({ pid, parts: { sandbox, config, build } }) => ({
        namespace: sandbox.namespace,
        pod: sandbox.record.config.metadata?.name ?? '',
        container: config.metadata?.name ?? '',
        image: build.mapping.image,
        pid,
      })),
    };
  }

  /** What a new container of the image runs. Rejects, in words for users, if that cannot run now. */
  async currentBuild(image: string): Promise<Build> {
    const watch = this.mappings.find(image);
    if (!watch) throw new Error(`image ${image} has just been unmapped`);
    return watch.current();
  }

  isMapped(image: string): boolean {
    return this.mappings.find(image) !== undefined;
  }

  isSupervised(image: string): boolean {
    return this.mappings.find(image)?.mapping.supervise !== undefined;
  }

  /** Such an image is on every node, as after `kind load`. */
  isPreloaded(image: string): boolean {
    return this.isMapped(image) || this.options?.isLoaded?.(image) === true;
  }

  isLocal(ip: string): boolean {
    return this.started?.sandboxes.has(ip) === true;
  }

  async connect(address: string, port: number, signal?: AbortSignal): Promise<Duplex> {
    const sandbox = this.started?.sandboxes.get(address);
    if (sandbox) return sandbox.dial(port, signal);
    throw Object.assign(new Error(`connect EHOSTUNREACH ${address}:${port}`), { code: 'EHOSTUNREACH', address, port });
  }

  processOf(containerId: string): LocalProcess | undefined {
    return this.started?.containers.get(containerId);
  }

  isOutdated(containerId: string, image: string): boolean {
    const build = this.started?.containers.get(containerId)?.parts.build ?? this.inImages.buildOf(containerId);
    const watch = this.mappings.find(image);
    return build ? build !== watch?.build : watch !== undefined;
  }

  onChange(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  /** Gracefully, for a restore. The kubelets, which are stopped, then replace the pods' sandboxes. */
  async terminateProcesses(): Promise<void> {
    await Promise.all(this.running.map((container) => container.shutDown()));
  }

  /** Terminates all processes gracefully. The mappings stay, so that none of their containers starts as a simulated one. Twice is fine. */
  stop(): Promise<void> {
    this.isStopped = true;
    return this.turns.take('', async () => {
      for (const watch of this.mappings.all) watch.stop();
      await this.started?.stop();
    });
  }

  private get running() {
    return [...(this.started?.containers.values() ?? [])].filter(({ isRunning }) => isRunning);
  }

  private changed(): void {
    for (const listener of this.listeners) listener();
  }
}
