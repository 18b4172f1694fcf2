import { createPrivateKey, createPublicKey, generateKeyPairSync, type KeyObject, sign } from 'node:crypto';
import { describe, expect, it } from '@jest/globals';
import type { Node, Pod, Secret, ServiceAccount } from '@orrery/api';
import { VirtualTime } from '@orrery/runtime';
import * as fc from 'fast-check';
import { ServiceAccountTokens } from '../service-account-tokens.driver.ts';
import { ServiceAccountAuthenticator } from './service-account-authenticator.ts';
import { tokenLife } from './token-life.ts';
import { VerificationKeyError, VerificationKeys } from './verification-keys.ts';

const issuer = 'https://kubernetes.default.svc';
const api = [issuer];
const account = { name: 'builder', uid: 'a-1' };
const pod = { name: 'web', uid: 'p-1' };
const node = { name: 'n1', uid: 'n-1' };
const subject = { namespace: 'team', serviceAccount: account };

function newKey(curve = 'P-256'): string {
  return pemOf(generateKeyPairSync('ec', { namedCurve: curve }).privateKey);
}

function pemOf(key: KeyObject): string {
  return key.export({ type: 'pkcs8', format: 'pem' }).toString();
}

/** A JWT, whatever its claims. */
function signed(claims: object, privateKey: string, header: object = { alg: 'ES256' }, hash = 'sha256'): string {
  const text = [header, claims].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  const signature = sign(hash, Buffer.from(text), { key: privateKey, dsaEncoding: 'ieee-p1363' });
  return `${text}.${signature.toString('base64url')}`;
}

/** An API server with some objects, which tests change. */
function server(privateKey = newKey(), otherKeys: readonly string[] = []) {
  const time = new VirtualTime();
  const objects = {
    serviceAccounts: [{ metadata: account } as ServiceAccount],
    pods: [{ metadata: pod } as Pod],
    nodes: [{ metadata: node } as Node],
    secrets: [] as Secret[],
  };
  const named = <T extends { metadata: { name: string } }>(list: readonly T[], name: string) =>
    list.find(({ metadata }) => metadata.name === name);
  const labels: object[] = [];
  const authenticator = new ServiceAccountAuthenticator(
    { issuers: [issuer, 'https://former'], apiAudiences: api },
    new VerificationKeys([privateKey, ...otherKeys]),
    {
      serviceAccount: (namespace, name) => (namespace === 'team' ? named(objects.serviceAccounts, name) : undefined),
      pod: (_namespace, name) => named(objects.pods, name),
      node: (name) => named(objects.nodes, name),
      secret: (_namespace, name) => named(objects.secrets, name),
    },
    (_secret, set) => labels.push(set),
    time,
  );
  const tokens = new ServiceAccountTokens({ privateKey, issuer }, time, () => 'id-1');
  return { time, objects, authenticator, tokens, labels, privateKey };
}

describe('a service account token', () => {
  it('names the account, the pod and its node', () => {
    const { authenticator, tokens } = server();
    const { token } = tokens.issue({ ...subject, pod, node }, [], 600);
    expect(authenticator.authenticate(token, api)).toEqual({
      kind: 'accepted',
      user: {
        name: 'system:serviceaccount:team:builder',
        uid: 'a-1',
        groups: ['system:serviceaccounts', 'system:serviceaccounts:team'],
        extra: {
          'authentication.kubernetes.io/credential-id': ['JTI=id-1'],
          'authentication.kubernetes.io/pod-name': ['web'],
          'authentication.kubernetes.io/pod-uid': ['p-1'],
          'authentication.kubernetes.io/node-name': ['n1'],
          'authentication.kubernetes.io/node-uid': ['n-1'],
        },
      },
      audiences: api,
      annotations: {},
      warnings: [],
    });
  });

  it('ends with its time and with what it is bound to', async () => {
    const { authenticator, tokens, objects, time } = server();
    const ofPod = tokens.issue({ ...subject, pod, node }, [], 600).token;
    const ofNode = tokens.issue({ ...subject, node }, [], 600).token;
    const ofSecret = tokens.issue({ ...subject, secret: { name: 's', uid: 's-1' } }, [], 600).token;
    const refusal = (token: string) => (authenticator.authenticate(token, api) as { reason?: string }).reason;
    expect([ofPod, ofNode, ofSecret].map(refusal)).toEqual([
      undefined,
      undefined,
      'service account token has been invalidated',
    ]);
    objects.nodes = [];
    objects.pods = [{ metadata: { ...pod, uid: 'p-2' } } as Pod];
    expect([ofPod, ofNode].map(refusal)).toEqual([
      'pod UID (p-2) does not match service account pod ref claim (p-1)',
      'service account token has been invalidated',
    ]);
    objects.pods = [{ metadata: pod } as Pod];
    expect(refusal(ofPod)).toBeUndefined();
    await time.advance('12m');
    expect(refusal(ofPod)).toBe('service account token has expired');
    objects.serviceAccounts = [{ metadata: { ...account, uid: 'a-2' } } as ServiceAccount];
    expect(refusal(tokens.issue(subject, [], 600).token)).toBe('service account UID (a-2) does not match claim (a-1)');
  });

  it('holds while keys are rotated, as long as its own is known', () => {
    const former = server();
    const { token } = former.tokens.issue(subject, [], 600);
    expect(server(newKey(), [former.privateKey]).authenticator.authenticate(token, api)).toMatchObject({
      kind: 'accepted',
    });
    expect(server().authenticator.authenticate(token, api)).toEqual({
      kind: 'refused',
      reason: 'invalid signature, no keys found',
    });
  });

  it('is for its audiences', () => {
    const { authenticator, tokens } = server();
    const { token } = tokens.issue(subject, ['vault'], 600);
    expect(authenticator.authenticate(token, ['vault', 'other'])).toMatchObject({ audiences: ['vault'] });
    expect(authenticator.authenticate(token, api)).toMatchObject({
      reason: `token audiences ["vault"] is invalid for the target audiences ["${issuer}"]`,
    });
  });

  it('is noted where it lives only because it was prolonged', async () => {
    const { authenticator, time, tokens } = server();
    const { lifeSeconds, warnAfterSeconds } = tokenLife({
      expirationSeconds: 3607,
      isPodBound: true,
      audiences: api,
      apiAudiences: api,
    });
    const { token } = tokens.issue({ ...subject, pod }, api, lifeSeconds, warnAfterSeconds);
    expect(authenticator.authenticate(token, api)).toMatchObject({ annotations: {} });
    await time.advance('3617s');
    expect(authenticator.authenticate(token, api)).toMatchObject({
      kind: 'accepted',
      annotations: {
        'authentication.k8s.io/stale-token':
          'subject: system:serviceaccount:team:builder, seconds after warning threshold: 10',
      },
    });
  });

  it('of another issuer, or none at all, is left to others', async () => {
    const { authenticator, privateKey } = server();
    expect(authenticator.authenticate(signed({ iss: 'https://other' }, privateKey), api)).toBeUndefined();
    await fc.assert(
      fc.property(fc.string(), fc.string(), fc.string(), (a, b, c) => {
        expect(authenticator.authenticate(`${a}.${Buffer.from(b).toString('base64url')}.${c}`, api)).toBeUndefined();
      }),
      { seed: 1, numRuns: 100 },
    );
  });

  it('is refused, whatever else somebody has signed in it', async () => {
    const { authenticator, privateKey } = server();
    const claims = fc.dictionary(fc.constantFrom('aud', 'exp', 'nbf', 'iat', 'jti', 'kubernetes.io'), fc.jsonValue());
    await fc.assert(
      fc.property(claims, (found) => {
        const verdict = authenticator.authenticate(signed({ ...found, iss: issuer }, privateKey), api);
        expect(verdict?.kind).toBe('refused');
      }),
      { seed: 1, numRuns: 100 },
    );
  });
});

describe('a token of a Secret', () => {
  const legacy = (uid = account.uid) => ({
    iss: 'kubernetes/serviceaccount',
    sub: 'system:serviceaccount:team:builder',
    'kubernetes.io/serviceaccount/namespace': 'team',
    'kubernetes.io/serviceaccount/secret.name': 'builder-token',
    'kubernetes.io/serviceaccount/service-account.name': 'builder',
    'kubernetes.io/serviceaccount/service-account.uid': uid,
  });
  const withSecret = (labels: Record<string, string> = {}) => {
    const given = server();
    const token = signed(legacy(), given.privateKey);
    const data = { token: Buffer.from(token).toString('base64') };
    given.objects.secrets = [{ metadata: { name: 'builder-token', labels }, data } as unknown as Secret];
    return { ...given, token };
  };

  it('holds as long as the Secret, which shows when it was last used', () => {
    const { authenticator, token, labels, objects } = withSecret();
    expect(authenticator.authenticate(token, api)).toMatchObject({
      kind: 'accepted',
      user: { name: 'system:serviceaccount:team:builder' },
      annotations: {
        'authentication.k8s.io/legacy-token': 'system:serviceaccount:team:builder',
        'authentication.k8s.io/legacy-token-manual-secret': 'builder-token',
      },
      warnings: [],
    });
    expect(labels).toEqual([{ 'kubernetes.io/legacy-token-last-used': '2026-01-01' }]);
    objects.secrets = [];
    expect(authenticator.authenticate(token, api)).toMatchObject({ reason: 'Token has been invalidated' });
  });

  it('comes with a warning where nobody has asked for it', () => {
    const { authenticator, token, objects, labels } = withSecret({
      'kubernetes.io/legacy-token-last-used': '2026-01-02',
    });
    objects.serviceAccounts = [
      { metadata: account, secrets: [{ name: 'builder-token' }] } as unknown as ServiceAccount,
    ];
    expect(authenticator.authenticate(token, api)).toMatchObject({
      annotations: { 'authentication.k8s.io/legacy-token-autogenerated-secret': 'builder-token' },
      warnings: [expect.stringMatching(/^Use tokens from the TokenRequest API/)],
    });
    expect(labels).toEqual([]);
  });

  it('does not hold once it is marked, or where the Secret has another', () => {
    const marked = withSecret({ 'kubernetes.io/legacy-token-invalid-since': '2025-12-01' });
    expect(marked.authenticator.authenticate(marked.token, api)).toMatchObject({
      reason: expect.stringMatching(
        /^the token in secret team\/builder-token for service account team\/builder has been marked invalid\./,
      ),
      annotations: { 'authentication.k8s.io/legacy-token-invalidated': 'builder-token/team' },
    });
    const { authenticator, privateKey } = withSecret();
    expect(authenticator.authenticate(signed(legacy(), privateKey), api)).toMatchObject({
      reason: "Token does not match server's copy",
    });
    expect(authenticator.authenticate(signed({ ...legacy(), sub: 'system:admin' }, privateKey), api)).toMatchObject({
      reason: 'sub claim is invalid',
    });
  });
});

describe('keys that tokens are signed with', () => {
  const claims = { iss: issuer };

  it.each([
    ['P-256', 'ES256', 'sha256'],
    ['P-384', 'ES384', 'sha384'],
    ['P-521', 'ES512', 'sha512'],
  ])('may be of the curve %s', (curve, alg, hash) => {
    const key = newKey(curve);
    expect(new VerificationKeys([key]).claimsOf(signed(claims, key, { alg }, hash))).toEqual(claims);
  });

  it('may stand in one file, private and public, with what is no key', () => {
    const [one, other] = [newKey(), newKey()];
    const publicKey = createPublicKey(createPrivateKey(other)).export({ type: 'spki', format: 'pem' });
    const parameters = '-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n';
    const keys = new VerificationKeys([`${parameters}${one}${publicKey}`]);
    for (const key of [one, other]) expect(keys.claimsOf(signed(claims, key))).toEqual(claims);
    expect(() => new VerificationKeys([parameters])).toThrow(VerificationKeyError);
  });

  it('are published, so that others can check tokens', () => {
    const { tokens, privateKey } = server();
    const [own, other] = new VerificationKeys([privateKey, newKey('P-384')]).publicJwks();
    const [head = ''] = tokens.issue(subject, [], 600).token.split('.');
    expect(JSON.parse(Buffer.from(head, 'base64url').toString())).toEqual({ alg: 'ES256', kid: own?.kid });
    expect(other).toMatchObject({ kty: 'EC', crv: 'P-384', alg: 'ES384', use: 'sig' });
    expect(other).not.toHaveProperty('d');
  });

  it('sign with their own algorithm only', () => {
    const key = newKey();
    for (const alg of ['none', 'HS256', 'RS256', 'ES384']) {
      expect(typeof new VerificationKeys([key]).claimsOf(signed(claims, key, { alg }))).toBe('string');
    }
  });
});
