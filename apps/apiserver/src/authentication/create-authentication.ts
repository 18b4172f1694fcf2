import type { Clock, Host } from '@orrery/runtime';
import type { HttpExchange } from '../remote-servers/http-exchange.ts';
import { type AuthenticationConfig, AuthenticationConfigError } from './authentication-config.ts';
import { BootstrapTokens } from './bootstrap-token/bootstrap-tokens.ts';
import { TrustedAuthorities } from './certificates/trusted-authorities.ts';
import type { AuthenticationConfiguration } from './jwt/authentication-configuration.ts';
import { ConfiguredIssuers } from './jwt/configured-issuers.ts';
import { configurationOfFlags } from './jwt/oidc-flags.ts';
import { defaultSigningAlgorithms, signingAlgorithms } from './jwt/signing-algorithms.ts';
import { issuerOf, unverifiedClaims } from './jwt/token-claims.ts';
import type { AnonymousAccess } from './request/anonymous-access.ts';
import { AuthenticatingProxy } from './request/authenticating-proxy.ts';
import { proxyTrustProblems } from './request/proxy-trust-problems.ts';
import { RequestAuthenticator } from './request/request-authenticator.ts';
import type { BoundObjects } from './service-account/bound-objects.ts';
import { ExternalSigner } from './service-account/external-signer.driver.ts';
import { type LabelSecret, ServiceAccountAuthenticator } from './service-account/service-account-authenticator.ts';
import { VerificationKeys } from './service-account/verification-keys.ts';
import type { TokenAuthenticator } from './token-authenticator.ts';
import { TokenCache } from './token-cache.ts';
import { TokenChain } from './token-chain.ts';
import { TokenFile } from './token-file/token-file.ts';
import { TokenReviewWebhook } from './webhook/token-review-webhook.ts';

export interface AuthenticationDependencies {
  readonly host: Pick<Host, 'clock' | 'timers' | 'random' | 'logger'>;
  /** By which certificates are valid: the clock of the machine, as TLS goes by it, also where the host lives in another time. */
  readonly certificateClock: Clock;
  readonly objects: BoundObjects;
  readonly labelSecret: LabelSecret;
  /** Reaches identity providers and the webhook. */
  readonly exchange: HttpExchange;
  /** The socket of an external token signer, whose keys replace the configured ones. */
  readonly signingEndpoint?: string | undefined;
}

/** Everything that finds out who asks. */
export interface Authentication {
  readonly requests: RequestAuthenticator;
  /** Identity providers, which are looked for from `start` to `stop`; their configuration may be replaced. */
  readonly issuers: ConfiguredIssuers;
  /** Of client certificates; may be replaced by a new bundle, as may those of proxies. */
  readonly clientAuthorities: TrustedAuthorities | undefined;
  readonly proxyAuthorities: TrustedAuthorities | undefined;
  /** All that service account tokens may be signed with: what issuer discovery publishes. */
  readonly serviceAccountKeys: VerificationKeys | undefined;
  /** To be started before the first request. */
  readonly signer: ExternalSigner | undefined;
}

const webhookCacheMs = 120_000;
/** Checking a signature and mapping its claims costs more than a small request. */
const issuersCache = { successMs: 10_000, failureMs: 0 };

/** Puts authentication together. Starts nothing. Throws an error with upstream's text where the configuration cannot be. */
export function createAuthentication(
  config: AuthenticationConfig,
  dependencies: AuthenticationDependencies,
): Authentication {
  checkConfig(config);
  const { host, certificateClock, exchange, signingEndpoint } = dependencies;
  const { clientCertificateAuthority, proxy, serviceAccounts } = config;
  const disallowedIssuers = serviceAccounts?.issuers ?? [];
  const apiAudiences = config.apiAudiences?.length ? config.apiAudiences : disallowedIssuers;
  const configuration = config.configuration ?? (config.oidc ? configurationOfFlags(config.oidc) : {});
  const algorithms = config.configuration
    ? signingAlgorithms
    : (config.oidc?.signingAlgorithms ?? defaultSigningAlgorithms);
  const issuers = new ConfiguredIssuers(configuration, { algorithms, apiAudiences, disallowedIssuers }, exchange, host);
  const clientAuthorities = authoritiesOf(clientCertificateAuthority, certificateClock);
  const proxyAuthorities = authoritiesOf(proxy?.certificateAuthority, certificateClock);
  const serviceAccountKeys = serviceAccounts && new VerificationKeys(serviceAccounts.keys);
  const signer =
    signingEndpoint && serviceAccountKeys ? new ExternalSigner(signingEndpoint, serviceAccountKeys, host) : undefined;
  const requests = new RequestAuthenticator(
    {
      ...(proxy && proxyAuthorities && { proxy: new AuthenticatingProxy(proxy, proxyAuthorities) }),
      ...(clientAuthorities && { authorities: clientAuthorities }),
      tokens: new TokenChain(
        tokenAuthenticators(config, dependencies, { apiAudiences, issuers, keys: serviceAccountKeys, signer }),
      ),
      apiAudiences,
      anonymous: anonymousAccess(config, configuration),
    },
    (reasons) => host.logger.info('request not authenticated', { reasons }),
  );
  return { requests, issuers, clientAuthorities, proxyAuthorities, serviceAccountKeys, signer };
}

interface TokenParts {
  readonly apiAudiences: readonly string[];
  readonly issuers: ConfiguredIssuers;
  /** Of service accounts. */
  readonly keys: VerificationKeys | undefined;
  readonly signer: ExternalSigner | undefined;
}

/** Local ones first, in upstream's order: identity providers come behind service accounts, whose tokens are JWTs as well. */
function tokenAuthenticators(
  { tokenFile, serviceAccounts, bootstrapTokens, webhook }: AuthenticationConfig,
  { host, objects, labelSecret, exchange }: AuthenticationDependencies,
  { apiAudiences, issuers, keys, signer }: TokenParts,
): TokenAuthenticator[] {
  const { clock, logger } = host;
  const members: TokenAuthenticator[] = [];
  if (tokenFile) {
    members.push(TokenFile.read(tokenFile, apiAudiences, (problem) => logger.warn('token file', { problem })));
  }
  if (serviceAccounts && keys) {
    const settings = { issuers: serviceAccounts.issuers, apiAudiences };
    const accounts = new ServiceAccountAuthenticator(settings, keys, objects, labelSecret, clock);
    const isOfNewKey = (token: string) =>
      !keys.hasKeyOf(token) && settings.issuers.includes(issuerOf(unverifiedClaims(token)));
    members.push({
      authenticate: (token, audiences) =>
        signer && isOfNewKey(token)
          ? signer.refreshKeys().then(() => accounts.authenticate(token, audiences))
          : accounts.authenticate(token, audiences),
    });
  }
  if (bootstrapTokens) {
    members.push(new BootstrapTokens((namespace, name) => objects.secret(namespace, name), apiAudiences, clock));
  }
  members.push(new TokenCache(issuers, issuersCache, clock));
  if (webhook) {
    const { cacheMs = webhookCacheMs } = webhook;
    const remote = new TokenReviewWebhook(webhook, apiAudiences, exchange, host);
    members.push(new TokenCache(remote, { successMs: cacheMs, failureMs: cacheMs }, clock));
  }
  return members;
}

function authoritiesOf(pem: string | undefined, clock: Clock): TrustedAuthorities | undefined {
  return pem === undefined ? undefined : new TrustedAuthorities(pem, clock);
}

function anonymousAccess(
  { anonymous = true }: AuthenticationConfig,
  configuration: AuthenticationConfiguration,
): AnonymousAccess {
  return configuration.anonymous ?? { enabled: anonymous };
}

function checkConfig({
  configuration,
  oidc,
  anonymous,
  proxy,
  clientCertificateAuthority,
}: AuthenticationConfig): void {
  const problems = proxy === undefined ? [] : proxyTrustProblems(proxy, clientCertificateAuthority);
  if (configuration && oidc) problems.push('authentication-config file and oidc-* flags are mutually exclusive');
  if (configuration?.anonymous && anonymous !== undefined) {
    const text = 'flag cannot be set when anonymous field is configured in authentication configuration file';
    problems.push(`anonymous: Forbidden: --anonymous-auth ${text}`);
  }
  for (const algorithm of oidc?.signingAlgorithms ?? []) {
    if (!signingAlgorithms.includes(algorithm))
      problems.push(`oidc: unsupported signing alg: ${JSON.stringify(algorithm)}`);
  }
  if (problems.length > 0) throw new AuthenticationConfigError(problems.join(', '));
}
