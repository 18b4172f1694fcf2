import { createPublicKey } from 'node:crypto';
import { signerv1 } from '@orrery/proto/etcd';
import type { Host, Milliseconds, Timer } from '@orrery/runtime';
import { PluginClient } from '../../remote-servers/plugin-client.driver.ts';
import { claimsOf } from '../jwt/token-claims.ts';
import type { VerificationKeys } from './verification-keys.ts';

const methods = signerv1.ExternalJWTSignerService;
const callTimeout: Milliseconds = 30_000;
const retryDelay: Milliseconds = 5_000;
/** Anybody can send tokens of unknown keys. */
const fetchIntervalMin: Milliseconds = 1_000;
const lifeSecondsMin = 600;

/** A plugin that signs ServiceAccount tokens with keys that the API server never has: upstream's `--service-account-signing-endpoint`. */
export class ExternalSigner {
  /** Of a token; known after `start`. */
  lifeSecondsMax = 0;
  private readonly client: PluginClient;
  private fetching: Promise<void> | undefined;
  private fetchedAt: Milliseconds = Number.NEGATIVE_INFINITY;
  private timer: Timer | undefined;
  private isStopped = false;

  constructor(
    socket: string,
    private readonly keys: VerificationKeys,
    private readonly host: Pick<Host, 'clock' | 'timers' | 'logger'>,
  ) {
    this.client = new PluginClient(socket, callTimeout, host.timers);
  }

  async start(): Promise<void> {
    const { maxTokenExpirationSeconds: seconds } = await this.client.call(methods.metadata, {});
    if (seconds < lifeSecondsMin)
      throw new Error(`the token signer allows tokens of ${seconds} s, but must allow at least ${lifeSecondsMin} s`);
    this.lifeSecondsMax = seconds;
    await this.fetchKeys();
  }

  stop(): void {
    this.isStopped = true;
    this.timer?.cancel();
    this.client.close();
  }

  /** Throws where the plugin fails, or returns a token that this server or the readers of its published keys would reject. */
  async sign(claims: object): Promise<string> {
    const body = Buffer.from(JSON.stringify(claims)).toString('base64url');
    const { header, signature } = await this.client.call(methods.sign, { claims: body });
    const { typ, kid, alg: _, ...others } = claimsOf(Buffer.from(header, 'base64url')) ?? {};
    if (typ !== 'JWT' || typeof kid !== 'string' || Object.keys(others).length > 0)
      throw new Error("the token signer's header must have alg, kid and the typ JWT, and nothing else");
    const token = `${header}.${body}.${signature}`;
    if (!this.keys.hasKeyOf(token)) await this.fetchKeys();
    if (!this.keys.publicJwks().some((key) => key.kid === kid))
      throw new Error(`the token signer has used the key "${kid}", which it does not publish`);
    const problem = this.keys.claimsOf(token);
    if (typeof problem === 'string') throw new Error(`the token signer's signature is invalid: ${problem}`);
    return token;
  }

  /** For a token of an unknown key, which another API server may have had signed. Never rejects. */
  async refreshKeys(): Promise<void> {
    const wait = this.fetchedAt + fetchIntervalMin - this.host.clock.monotonic();
    if (wait > 0) await this.host.timers.sleep(wait);
    await this.fetchKeys().catch(this.logFailure);
  }

  private fetchKeys(): Promise<void> {
    this.fetching ??= this.fetchOnce().finally(() => {
      this.fetching = undefined;
    });
    return this.fetching;
  }

  private async fetchOnce(): Promise<void> {
    let nextIn = retryDelay;
    try {
      const { keys, refreshHintSeconds } = await this.client.call(methods.fetchKeys, {});
      if (keys.length === 0 || refreshHintSeconds <= 0)
        throw new Error('the token signer must return keys and a positive refresh hint');
      this.keys.replace(
        keys.map(({ keyId, key, excludeFromOidcDiscovery }) => ({
          id: keyId,
          key: createPublicKey({ key: Buffer.from(key), format: 'der', type: 'spki' }),
          isPublished: !excludeFromOidcDiscovery,
        })),
      );
      nextIn = refreshHintSeconds * 1000;
    } finally {
      this.fetchedAt = this.host.clock.monotonic();
      this.timer?.cancel();
      if (!this.isStopped)
        this.timer = this.host.timers.after(nextIn, () => void this.fetchKeys().catch(this.logFailure));
    }
  }

  private readonly logFailure = (error: unknown): void =>
    this.host.logger.warn('keys of the token signer not fetched', { error });
}
