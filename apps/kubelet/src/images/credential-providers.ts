import type { Pod } from '@orrery/api/objects';
import type { ImageReference } from '@orrery/cri';
import { type Host, type Milliseconds, type Processes, parseDuration } from '@orrery/runtime';
import {
  checkTokenAttributes,
  type ProviderToken,
  type ProviderTokens,
  type TokenAttributes,
} from './provider-tokens.ts';
import { isInScope, type Login, loginsOf } from './registry-logins.ts';

/** An entry of a `CredentialProviderConfig`. */
export interface CredentialProvider {
  /** Of its program. */
  readonly name: string;
  readonly apiVersion: string;
  readonly matchImages: readonly string[];
  readonly defaultCacheDuration: string;
  readonly args?: readonly string[];
  readonly env?: readonly { readonly name: string; readonly value: string }[];
  readonly tokenAttributes?: TokenAttributes;
}

const timeout: Milliseconds = 60_000;
const answersMax = 1_000;

/** The providers of a `CredentialProviderConfig`. Throws what is wrong with it. */
export function providersOf(
  document: { kind?: string; providers?: CredentialProvider[] } | null,
): CredentialProvider[] {
  if (document?.kind !== 'CredentialProviderConfig' || !Array.isArray(document.providers))
    throw new Error('it is no CredentialProviderConfig with providers');
  for (const provider of document.providers) {
    const { name = '', apiVersion, matchImages, defaultCacheDuration = '' } = provider;
    if (!/^\w[\w.-]*$/.test(name))
      throw new Error(`provider "${name}": its name is that of a program, without a folder`);
    if (!apiVersion || !Array.isArray(matchImages) || parseDuration(defaultCacheDuration) === undefined)
      throw new Error(`provider "${name}": it needs apiVersion, matchImages and defaultCacheDuration`);
    if (provider.tokenAttributes !== undefined) checkTokenAttributes(name, provider.tokenAttributes);
  }
  return document.providers;
}

/** Programs of the node that know logins for registries, asked by upstream's protocol. */
export class CredentialProviders {
  private readonly answers = new Map<string, { readonly logins: Login[]; readonly until: Milliseconds }>();

  constructor(
    private readonly providers: readonly CredentialProvider[],
    private readonly binFolder: string,
    private readonly processes: Processes,
    private readonly host: Pick<Host, 'clock' | 'timers' | 'logger'>,
    private readonly environment: Readonly<Record<string, string>>,
    private readonly tokens: ProviderTokens,
  ) {}

  /** The `account` that the pod's logins for this image may have. */
  async accountOf(pod: Pod, image: ImageReference): Promise<string | undefined> {
    return this.matching(image).some(({ tokenAttributes }) => tokenAttributes) ? this.tokens.accountOf(pod) : undefined;
  }

  /** A provider that fails gives none. */
  async logins(pod: Pod, image: ImageReference): Promise<Login[]> {
    const asked = this.matching(image).map((provider) =>
      this.ask(provider, pod, image).catch((error: unknown) => {
        this.host.logger.error('credential provider failed', { provider: provider.name, error });
        return [];
      }),
    );
    return (await Promise.all(asked)).flat();
  }

  private matching(image: ImageReference): CredentialProvider[] {
    return this.providers.filter(({ matchImages }) => matchImages.some((scope) => isInScope(scope, image)));
  }

  private async ask(
    provider: CredentialProvider,
    pod: Pod,
    { registry, repository }: ImageReference,
  ): Promise<Login[]> {
    const { tokenAttributes, defaultCacheDuration } = provider;
    const token = tokenAttributes && (await this.tokens.tokenFor(pod, tokenAttributes));
    if (token === 'skip') return [];
    const name = `${provider.name} ${token?.cacheKey}`;
    const now = this.host.clock.now();
    const image = `${registry}/${repository}`;
    const keys = new Map([
      ['Image', `${name} ${image}`],
      ['Registry', `${name} ${registry}`],
      ['Global', name],
    ]);
    const known = [...keys.values()].map((key) => this.answers.get(key)).find((answer) => answer && answer.until > now);
    if (known) return known.logins;
    const {
      kind,
      cacheKeyType = '',
      cacheDuration = defaultCacheDuration,
      auth,
    } = await this.run(provider, image, token);
    const key = keys.get(cacheKeyType);
    if (kind !== 'CredentialProviderResponse' || !key)
      throw new Error('its answer is no CredentialProviderResponse with a cacheKeyType');
    if (this.answers.size >= answersMax) this.answers.clear();
    const logins = loginsOf(auth).map((login) => ({ ...login, account: token?.account }));
    if (
      tokenAttributes?.cacheType === 'ServiceAccount' &&
      logins.some(({ password }) => password === token?.request.serviceAccountToken)
    )
      throw new Error("it has returned the pod's token as a password, which needs the cacheType Token");
    this.answers.set(key, { logins, until: now + (parseDuration(cacheDuration) ?? 0) });
    return logins;
  }

  private async run(
    { name, apiVersion, args = [], env = [] }: CredentialProvider,
    image: string,
    token: ProviderToken | undefined,
  ): Promise<{ kind?: string; cacheKeyType?: string; cacheDuration?: string; auth?: unknown }> {
    const late = new AbortController();
    const timer = this.host.timers.after(timeout, () => late.abort());
    const { exitCode, stdout, stderr } = await this.processes
      .run(`${this.binFolder}/${name}`, args, {
        input: JSON.stringify({ kind: 'CredentialProviderRequest', apiVersion, image, ...token?.request }),
        env: { ...this.environment, ...Object.fromEntries(env.map((variable) => [variable.name, variable.value])) },
        signal: late.signal,
      })
      .finally(() => timer.cancel());
    if (exitCode !== 0) throw new Error(`exit code ${exitCode}: ${stderr.trim()}`);
    try {
      return JSON.parse(stdout);
    } catch {
      // The parser's own message would quote passwords.
      throw new Error('its answer is not JSON');
    }
  }
}
