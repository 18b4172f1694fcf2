import { isRecord } from '@orrery/api';
import { errorMessage, type Host, type Milliseconds, type Timer, TokenBucket, tryParseJson } from '@orrery/runtime';
import type { HttpExchange } from '../../remote-servers/http-exchange.ts';
import type { IssuerConfig } from './authentication-configuration.ts';
import { KeySet } from './key-set.ts';

/** Between two attempts to find a provider. */
export const retryMs: Milliseconds = 10_000;
const timeoutMs: Milliseconds = 30_000;
/** Bytes of a provider's configuration or key set. */
const documentBytesMax = 1024 * 1024;
/** Anyone can make tokens that no key fits. During a flood of them, the keys are still at most half a second old. */
const refreshesPerSecondMax = 2;
const refreshBurstMax = 10;
/** After so long keys are asked for again, so that one that the provider has withdrawn does not count for ever. */
const keysAgeMax: Milliseconds = 3_600_000;

/** The provider cannot be asked, or does not answer as OpenID Connect Discovery 1.0 has it. */
export class ProviderError extends Error {
  override readonly name = 'ProviderError';
}

/** The public keys of one issuer: found through its configuration, asked for again when it rotates them. */
export class IdentityProvider {
  private keySetUrl: string | undefined;
  /** `fetchedAt` is of `Clock.monotonic`. */
  private keys: { readonly set: KeySet; readonly fetchedAt: Milliseconds } | undefined;
  private refreshing: Promise<boolean> | undefined;
  private readonly refreshes: TokenBucket;
  private retry: Timer | undefined;
  private isStopped = false;
  /** Why the provider cannot be used yet. */
  problem: string | undefined;

  constructor(
    private readonly issuer: IssuerConfig,
    private readonly exchange: HttpExchange,
    private readonly host: Pick<Host, 'clock' | 'timers' | 'logger'>,
  ) {
    this.refreshes = new TokenBucket(refreshesPerSecondMax, refreshBurstMax, host.clock.monotonic());
    this.problem = `oidc: authenticator for issuer ${JSON.stringify(issuer.url)} is not initialized`;
  }

  /** Looks for the provider until it is found. Resolves after the first attempt. */
  async start(): Promise<void> {
    try {
      const keySetUrl = await this.discover();
      if (this.isStopped) return;
      this.keySetUrl = keySetUrl;
      this.problem = undefined;
    } catch (error) {
      if (this.isStopped) return;
      this.problem = errorMessage(error);
      this.host.logger.warn('identity provider not found', { issuer: this.issuer.url, error });
      this.retry = this.host.timers.after(retryMs, () => void this.start());
    }
  }

  stop(): void {
    this.isStopped = true;
    this.retry?.cancel();
  }

  /** What the provider has signed; `undefined` where it has not signed the token. Rejects with `TokenFormError`. */
  async payloadOf(token: string, algorithms: readonly string[]): Promise<Uint8Array | undefined> {
    if (this.keys !== undefined && this.host.clock.monotonic() - this.keys.fetchedAt > keysAgeMax) void this.refresh();
    const payload = await this.keys?.set.verify(token, algorithms);
    // A signature that no known key has made may be that of a new one.
    if (payload !== undefined || !(await this.refresh())) return payload;
    return this.keys?.set.verify(token, algorithms);
  }

  /** Asks for the keys; all who wait share one question. `false`: there is nothing new, because it was done too often or failed. */
  private refresh(): Promise<boolean> {
    if (this.refreshing !== undefined) return this.refreshing;
    const now = this.host.clock.monotonic();
    if (this.keySetUrl === undefined || !this.refreshes.tryTake(now)) return Promise.resolve(false);
    this.refreshing = this.replaceKeys(this.keySetUrl, now).finally(() => {
      this.refreshing = undefined;
    });
    return this.refreshing;
  }

  private async replaceKeys(url: string, now: Milliseconds): Promise<boolean> {
    try {
      this.keys = { set: await KeySet.read(await this.document(url)), fetchedAt: now };
      return true;
    } catch (error) {
      this.host.logger.warn('keys of an identity provider not read', { issuer: this.issuer.url, error });
      return false;
    }
  }

  /** Where the keys are. */
  private async discover(): Promise<string> {
    const { url = '', discoveryURL } = this.issuer;
    const configuration = await this.document(
      discoveryURL || `${url.replace(/\/$/, '')}/.well-known/openid-configuration`,
    );
    if (configuration.issuer !== url) {
      const [wanted, found] = [url, configuration.issuer ?? ''].map((text) => JSON.stringify(text));
      const text = 'issuer did not match the issuer returned by provider';
      throw new ProviderError(`oidc: ${text}, expected ${wanted} got ${found}`);
    }
    const { jwks_uri: keySetUrl } = configuration;
    if (typeof keySetUrl === 'string' && URL.canParse(keySetUrl)) return keySetUrl;
    throw new ProviderError('provider did not return JWKS URL');
  }

  private async document(url: string): Promise<Record<string, unknown>> {
    const access = { certificateAuthority: this.issuer.certificateAuthority };
    const answer = await this.exchange({ url, access, timeout: timeoutMs, bytesMax: documentBytesMax });
    if (answer.status !== 200) throw new ProviderError(`${url}: ${answer.status}: ${answer.body.slice(0, 256)}`);
    const document = tryParseJson(answer.body);
    if (isRecord(document)) return document;
    const found = JSON.stringify(answer.contentType);
    throw new ProviderError(`${url}: expected Content-Type = application/json, got ${found}, which is no JSON object`);
  }
}
