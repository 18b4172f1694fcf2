import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { VirtualTime, virtualHost } from '@orrery/runtime';
import { SignJWT } from 'jose';
import type { AuthenticationConfig } from '../../../apps/apiserver/src/authentication/authentication-config.ts';
import {
  type Authentication,
  createAuthentication,
} from '../../../apps/apiserver/src/authentication/create-authentication.ts';
import { readAuthenticationConfiguration } from '../../../apps/apiserver/src/authentication/jwt/read-authentication-configuration.ts';
import { httpExchange } from '../../../apps/apiserver/src/remote-servers/http-exchange.driver.ts';
import { ProviderServer } from './authentication-provider.ts';

const noObjects = {
  serviceAccount: () => undefined,
  secret: () => undefined,
  pod: () => undefined,
  node: () => undefined,
};

/** Tokens of two real identity providers, from a login as in a browser to the user that the API knows. */
describe('tokens of identity providers', () => {
  let corporate: ProviderServer;
  let partner: ProviderServer;
  let time: VirtualTime;
  let started: Authentication | undefined;

  beforeAll(async () => {
    // The provider tells on the console that it is not set up for production.
    jest.spyOn(console, 'warn').mockReturnValue();
    jest.spyOn(console, 'info').mockReturnValue();
    partner = await ProviderServer.start({
      joe: { roles: 'viewer,tester', tenant: 'acme' },
      eve: { roles: 'viewer' },
      'groups of ann': { groups: ['a', 'b'] },
    });
    const source = { endpoint: `${partner.url}/groups`, access_token: 'for-groups' };
    corporate = await ProviderServer.start({
      jane: { groups: ['developers', 'admins'], email: 'jane@example.com' },
      ann: { email: 'ann@example.com', _claim_names: { groups: 'other' }, _claim_sources: { other: source } },
    });
  });
  beforeEach(() => {
    time = new VirtualTime(Date.now());
  });
  afterEach(() => started?.issuers.stop());
  afterAll(async () => {
    await corporate.stop();
    await partner.stop();
  });

  const start = async (config: AuthenticationConfig): Promise<Authentication> => {
    const host = virtualHost({ seed: 1, time });
    const exchange = httpExchange(time);
    started = createAuthentication(config, {
      host,
      objects: noObjects,
      labelSecret: () => {},
      certificateClock: time,
      exchange,
    });
    await started.issuers.start();
    return started;
  };
  const configuration = () =>
    readAuthenticationConfiguration(
      JSON.stringify({
        apiVersion: 'apiserver.config.k8s.io/v1',
        kind: 'AuthenticationConfiguration',
        jwt: [
          {
            issuer: {
              url: corporate.url,
              certificateAuthority: corporate.certificateAuthority,
              audiences: ['kubernetes', 'other'],
              audienceMatchPolicy: 'MatchAny',
            },
            claimMappings: {
              username: { claim: 'email', prefix: 'corp:' },
              groups: { claim: 'groups', prefix: 'corp:' },
            },
          },
          {
            issuer: {
              url: partner.url,
              discoveryURL: `${partner.url}/.well-known/openid-configuration`,
              certificateAuthority: partner.certificateAuthority,
              audiences: ['kubernetes'],
            },
            claimValidationRules: [{ claim: 'tenant', requiredValue: 'acme' }],
            claimMappings: {
              username: { expression: '"partner:" + claims.sub' },
              groups: { expression: 'claims.roles.split(",")' },
              extra: [{ key: 'example.org/tenant', valueExpression: 'claims.?tenant.orValue("")' }],
            },
          },
        ],
      }),
    );
  const whoIs = async ({ requests }: Authentication, token: string) =>
    requests.authenticate({ token, path: '/api', headers: () => [] });

  it('name users of both providers, each by its own rules', async () => {
    const authentication = await start({ configuration: configuration() });
    expect(await whoIs(authentication, await corporate.login('jane'))).toEqual({
      name: 'corp:jane@example.com',
      groups: ['corp:developers', 'corp:admins', 'system:authenticated'],
    });
    expect(await whoIs(authentication, await partner.login('joe'))).toEqual({
      name: 'partner:joe',
      groups: ['viewer', 'tester', 'system:authenticated'],
      extra: { 'example.org/tenant': ['acme'] },
    });
  });

  it('are refused with a reason for logs and reviews, and without one for clients', async () => {
    const { requests } = await start({ configuration: configuration() });
    const [jane, eve] = [await corporate.login('jane'), await partner.login('eve')];
    const [head, body, signature] = jane.split('.');
    const forged = Buffer.from(JSON.stringify({ iss: corporate.url, aud: 'kubernetes', sub: 'root' })).toString(
      'base64url',
    );
    const secret = new TextEncoder().encode('a secret that both may know, of a length that is long enough');
    const symmetric = await new SignJWT({ iss: corporate.url }).setProtectedHeader({ alg: 'HS256' }).sign(secret);
    const reasons = async (...tokens: string[]) =>
      Promise.all(tokens.map(async (token) => (await requests.review(token, [])) as { error?: string }));
    expect(await reasons(eve, `${head}.${forged}.${signature}`, symmetric, `${head}.${body}.`, 'nonsense')).toEqual([
      { error: 'oidc: required claim tenant not present in ID token' },
      { error: 'oidc: verify token: failed to verify signature: failed to verify id token signature' },
      { error: expect.stringMatching(/^oidc: verify token: oidc: malformed jwt: "alg"/) },
      { error: 'oidc: verify token: failed to verify signature: failed to verify id token signature' },
      { error: 'invalid bearer token' },
    ]);
    await expect(whoIs({ requests } as Authentication, eve)).rejects.toThrow(/^Unauthorized$/);
    await time.advance('2h');
    expect(await reasons(jane)).toEqual([
      { error: expect.stringMatching(/^oidc: verify token: oidc: token is expired \(Token Expiry: 20/) },
    ]);
  });

  it('are for the audiences of their issuer', async () => {
    const { issuer, ...rest } = configuration().jwt?.[0] ?? { issuer: {}, claimMappings: {} };
    const jwt = [{ ...rest, issuer: { ...issuer, audiences: ['vault'], audienceMatchPolicy: '' } }];
    const { requests } = await start({ configuration: { jwt } });
    expect(await requests.review(await corporate.login('jane'), [])).toEqual({
      error: 'oidc: verify token: oidc: expected audience in ["vault"] got ["kubernetes"]',
    });
  });

  it('hold with the flags for one issuer as well', async () => {
    const oidc = {
      issuerUrl: corporate.url,
      clientId: 'kubernetes',
      certificateAuthority: corporate.certificateAuthority,
      groupsClaim: 'groups',
    };
    expect(await whoIs(await start({ oidc }), await corporate.login('jane'))).toEqual({
      name: `${corporate.url}#jane`,
      groups: ['developers', 'admins', 'system:authenticated'],
    });
  });

  it('hold after their provider has changed its keys, and keys are not asked for at each wrong token', async () => {
    const authentication = await start({ configuration: configuration() });
    const old = await corporate.login('jane');
    await whoIs(authentication, old);
    await corporate.rotateKeys();
    const fresh = await corporate.login('jane');
    corporate.asked.length = 0;
    expect(await whoIs(authentication, fresh)).toMatchObject({ name: 'corp:jane@example.com' });
    expect(corporate.asked).toEqual(['/jwks']);
    await time.advance('11s');
    corporate.asked.length = 0;
    for (let count = 0; count < 20; count++) await expect(whoIs(authentication, old)).rejects.toThrow('Unauthorized');
    expect(corporate.asked).toHaveLength(10);
  });

  it('hold as soon as a provider comes that was down at the start', async () => {
    const token = await corporate.login('jane');
    corporate.isDown = true;
    const authentication = await start({ configuration: configuration() });
    expect(await authentication.requests.review(token, [])).toEqual({ error: 'oidc: authenticator not initialized' });
    corporate.isDown = false;
    await time.advance('10s');
    expect(await whoIs(authentication, token)).toMatchObject({ name: 'corp:jane@example.com' });
    authentication.issuers.stop();
    expect(time.pendingTimers).toBe(0);
  });

  it('may say where the groups are, which another provider has signed', async () => {
    const [first] = configuration().jwt ?? [];
    const both = `${corporate.certificateAuthority}\n${partner.certificateAuthority}`;
    const jwt = first && [{ ...first, issuer: { ...first.issuer, certificateAuthority: both } }];
    const authentication = await start({ configuration: { jwt } });
    const token = await corporate.login('ann');
    expect(await authentication.requests.review(token, [])).toEqual({
      error: expect.stringMatching(
        /^oidc: could not expand distributed claims: while getting distributed claim "groups"/,
      ),
    });
    partner.documents.set('/groups Bearer for-groups', await partner.login('groups of ann'));
    expect(await whoIs(authentication, token)).toMatchObject({ groups: ['corp:a', 'corp:b', 'system:authenticated'] });
  });

  it('follow a configuration that is replaced, if it can be', async () => {
    const authentication = await start({ configuration: configuration() });
    const { issuers } = authentication;
    const [first, second] = configuration().jwt ?? [];
    await issuers.replace({ jwt: second && [second] });
    await expect(whoIs(authentication, await corporate.login('jane'))).rejects.toThrow('Unauthorized');
    expect(await whoIs(authentication, await partner.login('joe'))).toMatchObject({ name: 'partner:joe' });
    const wrong = first && { ...first, claimMappings: {} };
    await expect(issuers.replace({ jwt: wrong && [wrong], anonymous: { enabled: true } })).rejects.toThrow(
      'invalid authentication configuration: [jwt[0].claimMappings.username: Required value: claim or expression is required, anonymous: Forbidden: changed from initial configuration file]',
    );
    expect(await whoIs(authentication, await partner.login('joe'))).toMatchObject({ name: 'partner:joe' });
  });
});
