import { type Host, invariant, type Milliseconds, sleepOrStop } from '@orrery/runtime';
import type { UserInfo } from '../../authentication/user-info.ts';
import type { NamedFiles } from '../../config/read-file.driver.ts';
import { hashOf, type ReloadMetrics } from '../../metrics/reload-metrics.ts';
import type { RequestInfo } from '../../request-info/request-info.ts';
import type { AuthorizationMode, Decision, UserRules } from '../authorization-mode.ts';
import type { AuthorizationConfiguration, AuthorizerType } from './authorization-configuration.ts';
import { readAuthorizationConfiguration } from './read-authorization-configuration.ts';

/** How often the file is looked at. */
const reloadIntervalMs: Milliseconds = 60_000;

/** What a configuration has become. */
interface Loaded {
  readonly configuration: AuthorizationConfiguration;
  readonly mode: AuthorizationMode;
}

/** Decides as a file says, and takes up its changes. Only to be asked between `start` and `stop`. */
export class ConfiguredAuthorization implements AuthorizationMode {
  readonly name = 'Configured';
  private readonly stopping = new AbortController();
  private loaded: Loaded | undefined;
  /** What the file held when it was last read, also where that is of no use: it is reported once. */
  private lastHash = '';
  /** Types but for webhooks, which a changed file must name as well. */
  private required: readonly AuthorizerType[] = [];
  private watching: Promise<void> | undefined;

  constructor(
    private readonly path: string,
    /** Makes what decides by a configuration. Throws where it cannot be. */
    private readonly modeOf: (configuration: AuthorizationConfiguration) => AuthorizationMode,
    private readonly files: NamedFiles,
    private readonly reloads: ReloadMetrics,
    private readonly host: Pick<Host, 'timers' | 'logger'>,
  ) {}

  /** Throws `AuthorizationConfigurationError`, and the error of a file that cannot be read. */
  start(): void {
    const source = this.files.read(this.path);
    this.lastHash = hashOf(source);
    this.loaded = this.load(source);
    const types = this.loaded.configuration.authorizers.map(({ type }) => type);
    this.required = types.filter((type) => type !== 'Webhook');
    this.reloads.loaded(this.lastHash);
    this.watching = this.watchFile();
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    await this.watching;
  }

  decide(user: UserInfo, request: RequestInfo): Decision | Promise<Decision> {
    return this.current.mode.decide(user, request);
  }

  rulesOf(user: UserInfo, namespace: string): UserRules {
    return this.current.mode.rulesOf?.(user, namespace) ?? { rules: [], problems: [], isComplete: true };
  }

  private get current(): Loaded {
    invariant(this.loaded !== undefined, 'authorization is asked before its configuration is read');
    return this.loaded;
  }

  private load(source: Uint8Array): Loaded {
    const configuration = readAuthorizationConfiguration(source, this.files, this.required);
    return { configuration, mode: this.modeOf(configuration) };
  }

  private async watchFile(): Promise<void> {
    const { signal } = this.stopping;
    for (;;) {
      await sleepOrStop(this.host.timers, reloadIntervalMs, signal);
      if (signal.aborted) return;
      try {
        this.reload();
      } catch (error) {
        this.reloads.failed();
        this.host.logger.error('authorization configuration not reloaded', { path: this.path, error });
      }
    }
  }

  /** Answers that webhooks gave are forgotten only where something else than the file's form has changed. */
  private reload(): void {
    const source = this.files.read(this.path);
    const hash = hashOf(source);
    if (hash === this.lastHash) return;
    this.lastHash = hash;
    const next = this.load(source);
    if (JSON.stringify(next.configuration) === JSON.stringify(this.current.configuration)) return;
    this.loaded = next;
    this.reloads.succeeded(hash);
    this.host.logger.info('authorization configuration reloaded', { path: this.path, hash });
  }
}
