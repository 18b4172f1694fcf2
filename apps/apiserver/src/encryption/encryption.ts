import type { Bus } from '@orrery/bus';
import {
  AbortedError,
  errorMessage,
  type Host,
  holdTime,
  invariant,
  type Milliseconds,
  sleepOrStop,
} from '@orrery/runtime';
import type { MetricsRegistry } from '@orrery/service';
import { type ReadFile, readMachineFile } from '../config/read-file.driver.ts';
import { hashOf, ReloadMetrics } from '../metrics/reload-metrics.ts';
import type { KeyValueStore } from '../storage/key-value-store.ts';
import { EncryptionConfigurationError } from './configuration/encryption-configuration.ts';
import { readEncryptionConfiguration } from './configuration/read-encryption-configuration.ts';
import { EncryptedStore } from './encrypted-store.ts';
import { EncryptionTransformers } from './encryption-transformers.ts';
import type { KmsPlugin } from './kms/kms-plugin.ts';
import { ObjectVault } from './object-vault.ts';
import { withRevealedLog } from './revealed-registry-log.ts';
import { TransformationMetrics } from './transformation-metrics.ts';
import { ValueTransformError } from './value-transformer.ts';

export interface EncryptionConfig {
  /** Of an `EncryptionConfiguration`, on the machine: upstream's `--encryption-provider-config`. */
  readonly path: string;
  /** The document itself. `path` then only names it in messages. */
  readonly configuration?: object;
  /** Take up changes of the file while the server runs: upstream's `--encryption-provider-config-automatic-reload`. Default: no. */
  readonly reload?: boolean;
}

/** How often the file is looked at. */
const reloadIntervalMs: Milliseconds = 60_000;
/** So long the plugins of a changed file have to become well, at least; they are asked this often. */
const newPluginsPatienceMs: Milliseconds = 10_000;
const newPluginsIntervalMs: Milliseconds = 100;

interface Loaded {
  readonly hash: string;
  readonly transformers: EncryptionTransformers;
}

/** Encrypts objects where they are kept, as a file says. */
export class Encryption {
  private readonly vault: ObjectVault;
  private readonly reloads: ReloadMetrics;
  private readonly stopping = new AbortController();
  private loaded: Loaded | undefined;
  /** Replaced, but requests may still use them. */
  private readonly retired = new Set<Promise<void>>();
  private watching: Promise<void> | undefined;

  constructor(
    private readonly config: EncryptionConfig,
    private readonly host: Host,
    metrics: MetricsRegistry,
    private readonly readFile: ReadFile = readMachineFile,
  ) {
    this.reloads = new ReloadMetrics(metrics, 'encryption', host.clock);
    const transformations = new TransformationMetrics(metrics, host.clock);
    this.vault = new ObjectVault((resource) => this.current.transformers.of(resource), transformations);
  }

  /** What is written through it is encrypted in `store`. Only to be used between `start` and `stop`. */
  storeBefore(store: KeyValueStore): KeyValueStore {
    return new EncryptedStore(store, this.vault, this.host.timers);
  }

  /** The plain text of a stored value. Throws `UntransformableObjectError`. */
  async reveal(key: string, stored: Uint8Array): Promise<Uint8Array> {
    return (await this.vault.reveal(key, stored)).data;
  }

  /** The value as it is stored. Throws `UntransformableObjectError`. */
  conceal(key: string, data: Uint8Array): Promise<Uint8Array> {
    return this.vault.conceal(key, data);
  }

  /** A bus whose registry log the API server can read. */
  busBefore(bus: Bus): Bus {
    return withRevealedLog(bus, this.vault);
  }

  /** Throws `EncryptionConfigurationError`. Plugins may come later: until then what they encrypt can be neither read nor written. */
  async start(): Promise<void> {
    this.loaded = await this.load();
    this.reloads.loaded(this.loaded.hash);
    await startAll(this.loaded.transformers.plugins);
    if (this.config.reload) this.watching = this.watchFile();
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    await this.watching;
    await Promise.all([...this.retired, stopAll(this.loaded?.transformers.plugins ?? [])]);
  }

  /** Why something that is encrypted cannot be read or written at the moment: the check `kms-providers`. */
  async problem(): Promise<string | undefined> {
    const problems = await problemsOf(this.loaded?.transformers.plugins ?? []);
    return problems.length === 0 ? undefined : problems.join(', ');
  }

  private get current(): Loaded {
    invariant(this.loaded !== undefined, 'objects are asked for before the encryption configuration is read');
    return this.loaded;
  }

  private async load(): Promise<Loaded> {
    const { path, reload = false } = this.config;
    const source = await this.source();
    const transformers = new EncryptionTransformers(readEncryptionConfiguration(source, { path, reload }), this.host);
    return { hash: hashOf(source), transformers };
  }

  private async source(): Promise<Uint8Array> {
    const { path, configuration } = this.config;
    if (configuration) return Buffer.from(JSON.stringify(configuration));
    try {
      return await holdTime(this.host.timers, this.readFile(path));
    } catch (cause) {
      const problem = errorMessage(cause);
      const text = `error reading encryption provider configuration file ${JSON.stringify(path)}: ${problem}`;
      throw new EncryptionConfigurationError(text, { cause });
    }
  }

  private async watchFile(): Promise<void> {
    const { timers, logger } = this.host;
    const { signal } = this.stopping;
    for (;;) {
      await sleepOrStop(timers, reloadIntervalMs, signal);
      if (signal.aborted) return;
      try {
        if (hashOf(await this.source()) !== this.current.hash) await this.reload();
      } catch (error) {
        if (error instanceof AbortedError) return;
        this.reloads.failed();
        logger.error('error processing encryption config file', { path: this.config.path, error });
      }
    }
  }

  /** What the new file says counts once all of its plugins are well; until then the old one does. */
  private async reload(): Promise<void> {
    const next = await this.load();
    const { plugins, timeoutSum } = next.transformers;
    try {
      await startAll(plugins);
      await this.mustBecomeWell(plugins, Math.max(newPluginsPatienceMs, 2 * timeoutSum));
    } catch (error) {
      await stopAll(plugins);
      throw error;
    }
    const previous = this.current.transformers;
    this.loaded = next;
    this.retire(previous);
    this.reloads.succeeded(next.hash);
    this.host.logger.info('encryption configuration reloaded', { path: this.config.path, hash: next.hash });
  }

  private async mustBecomeWell(plugins: readonly KmsPlugin[], patience: Milliseconds): Promise<void> {
    const { clock, timers } = this.host;
    const giveUpAt = clock.monotonic() + patience;
    for (;;) {
      const problems = await problemsOf(plugins);
      if (problems.length === 0) return;
      if (clock.monotonic() >= giveUpAt) {
        throw new EncryptionConfigurationError(`health check for new transformers failed: ${problems.join(', ')}`);
      }
      await timers.sleep(newPluginsIntervalMs, this.stopping.signal);
    }
  }

  /** Calls under way have the time that they may take. */
  private retire({ plugins, timeoutSum }: EncryptionTransformers): void {
    if (plugins.length === 0) return;
    const stopped = sleepOrStop(this.host.timers, 2 * timeoutSum, this.stopping.signal)
      .then(() => stopAll(plugins))
      .finally(() => this.retired.delete(stopped));
    this.retired.add(stopped);
  }
}

async function startAll(plugins: readonly KmsPlugin[]): Promise<void> {
  await Promise.all(plugins.map((plugin) => plugin.start()));
}

async function stopAll(plugins: readonly KmsPlugin[]): Promise<void> {
  await Promise.all(plugins.map((plugin) => plugin.stop()));
}

async function problemsOf(plugins: readonly KmsPlugin[]): Promise<string[]> {
  const problems = await Promise.all(
    plugins.map((plugin, index) =>
      plugin.check().then(
        () => undefined,
        (error: unknown) => {
          if (error instanceof ValueTransformError) return `kms-provider-${index}: ${error.message}`;
          throw error;
        },
      ),
    ),
  );
  return problems.filter((problem) => problem !== undefined);
}
