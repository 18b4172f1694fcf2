import { isRecord } from '@orrery/api';
import { errorMessage, type Host, type Milliseconds } from '@orrery/runtime';
import type { HttpExchange } from '../../remote-servers/http-exchange.ts';
import type { IssuerConfig } from './authentication-configuration.ts';
import { ClaimsError } from './claims-user.ts';
import type { Claims } from './claims-value.ts';
import { IdentityProvider } from './identity-provider.ts';
import { issuerOf, unverifiedClaims } from './token-claims.ts';
import { VerificationError, verifiedClaims, type WantedClaims } from './verified-claims.ts';

const timeoutMs: Milliseconds = 30_000;
const tokenBytesMax = 1024 * 1024;
/** Issuers of such claims that are known for one issuer of tokens: usually it is the same one. */
const providersMax = 16;

/**
 * A claim that a token does not hold itself, but says where it is: another signed token (OpenID Connect Core 1.0, section 5.6.2). Some providers do so for
 * users in very many groups.
 */
export class DistributedClaims {
  private readonly providers = new Map<string, IdentityProvider>();

  constructor(
    private readonly claim: string,
    private readonly issuer: IssuerConfig,
    private readonly exchange: HttpExchange,
    private readonly host: Pick<Host, 'clock' | 'timers' | 'logger'>,
  ) {}

  stop(): void {
    for (const provider of this.providers.values()) provider.stop();
  }

  /** The claims, with the one that stands elsewhere if it does. Rejects with `ClaimsError`. */
  async expand(claims: Claims, wanted: WantedClaims): Promise<Claims> {
    const source = sourceOf(claims, this.claim);
    if (source === undefined) return claims;
    try {
      return { ...claims, [this.claim]: await this.resolve(source, wanted) };
    } catch (cause) {
      const problem = errorMessage(cause);
      throw new ClaimsError(`oidc: could not expand distributed claims: ${problem}`, { cause });
    }
  }

  private async resolve({ endpoint, accessToken }: Source, wanted: WantedClaims): Promise<unknown> {
    const token = await this.fetch(endpoint, accessToken);
    const name = issuerOf(unverifiedClaims(token));
    const found = await verifiedClaims(token, await this.providerOf(name), wanted, this.host.clock.now());
    if (Object.hasOwn(found, this.claim)) return found[this.claim];
    const endpointText = JSON.stringify(endpoint);
    throw new VerificationError(
      `jwt returned by distributed claim endpoint ${endpointText} did not contain claim: ${this.claim}`,
    );
  }

  private async fetch(url: string, bearerToken: string): Promise<string> {
    const access = { certificateAuthority: this.issuer.certificateAuthority, bearerToken };
    const { status, body } = await this.exchange({ url, access, timeout: timeoutMs, bytesMax: tokenBytesMax });
    if (status >= 200 && status <= 226) return body.trim();
    throw new VerificationError(
      `while getting distributed claim ${JSON.stringify(this.claim)}: error while getting distributed claim JWT: ${status}`,
    );
  }

  private async providerOf(url: string): Promise<IdentityProvider> {
    const known = this.providers.get(url);
    const provider = known ?? new IdentityProvider({ ...this.issuer, url, discoveryURL: '' }, this.exchange, this.host);
    if (known === undefined && this.providers.size < providersMax) {
      this.providers.set(url, provider);
      await provider.start();
    }
    if (provider.problem === undefined) return provider;
    throw new VerificationError(`verifier not initialized for issuer: ${JSON.stringify(url)}`);
  }
}

interface Source {
  readonly endpoint: string;
  readonly accessToken: string;
}

/** `undefined`: the claim is there, or nowhere. */
function sourceOf(claims: Claims, claim: string): Source | undefined {
  const { _claim_names: names, _claim_sources: sources } = claims;
  if (Object.hasOwn(claims, claim) || !isRecord(names) || typeof names[claim] !== 'string') return undefined;
  const source = isRecord(sources) ? sources[names[claim]] : undefined;
  if (!isRecord(source)) {
    const text = `id token _claim_names contained a source ${names[claim]} missing in _claims_sources`;
    throw new ClaimsError(`oidc: could not expand distributed claims: ${text}`);
  }
  // Without an endpoint it is an aggregated claim, which upstream leaves alone.
  const { endpoint, access_token: accessToken } = source;
  if (typeof endpoint !== 'string' || endpoint === '') return undefined;
  return { endpoint, accessToken: typeof accessToken === 'string' ? accessToken : '' };
}
