import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import type { JwtAuthenticatorConfig } from './authentication-configuration.ts';
import { ExpressionError } from './claim-expressions.ts';
import { ClaimsError, userOfClaims } from './claims-user.ts';
import type { Claims } from './claims-value.ts';
import { compileRules } from './jwt-rules.ts';

const issuer = { url: 'https://issuer', audiences: ['audience'] };
const bySubject = { username: { claim: 'sub', prefix: '' } };

function userOf(claims: Claims, part: Partial<JwtAuthenticatorConfig> = {}) {
  const { rules, findings } = compileRules({ issuer, claimMappings: bySubject, ...part }, [], 'jwt[0]');
  if (rules === undefined) throw new Error(JSON.stringify(findings));
  return userOfClaims(claims, rules);
}

describe('the user that claims stand for', () => {
  it('has a name and groups with their prefixes, and the id of the token', () => {
    const claimMappings = {
      username: { claim: 'email', prefix: 'corp:' },
      groups: { claim: 'roles', prefix: 'oidc:' },
      uid: { claim: 'id' },
    };
    const claims = { email: 'jane@example.com', email_verified: true, roles: ['a', 'b'], id: '7', jti: 'x' };
    expect(userOf(claims, { claimMappings })).toEqual({
      name: 'corp:jane@example.com',
      uid: '7',
      groups: ['oidc:a', 'oidc:b'],
      extra: { 'authentication.kubernetes.io/credential-id': ['JTI=x'] },
    });
    expect(userOf({ email: 'a', roles: 'admin', id: '' }, { claimMappings }).groups).toEqual(['oidc:admin']);
    expect(userOf({ email: 'a', id: '' }, { claimMappings })).toEqual({ name: 'corp:a', groups: [] });
  });

  it('is what expressions make of them', () => {
    const claims = {
      sub: 'system:serviceaccount:a:b',
      roles: 'x,y',
      'kubernetes.io': { namespace: 'a', warnafter: 1700081020, pod: { uid: '9' } },
    };
    const claimMappings = {
      username: { expression: '"remote:" + claims.kubernetes__dot__io.namespace' },
      groups: { expression: 'claims.roles.split(",").map(role, "groups:" + role) + [""]' },
      uid: { expression: 'has(claims.kubernetes__dot__io.pod.uid) ? claims["kubernetes.io"].pod.uid : ""' },
      extra: [
        { key: 'example.org/warn', valueExpression: 'string(int(claims.kubernetes__dot__io.warnafter))' },
        { key: 'example.org/none', valueExpression: 'claims.?other.orValue([])' },
      ],
    };
    const userValidationRules = [
      { expression: `user.extra['example.org/warn'][0] == "1700081020" && 'groups:x' in user.groups` },
      { expression: 'has(user.extra.example__dot__org__slash__warn) && user.uid == "9"' },
    ];
    expect(userOf(claims, { claimMappings, userValidationRules })).toEqual({
      name: 'remote:a',
      uid: '9',
      groups: ['groups:x', 'groups:y'],
      extra: { 'example.org/warn': ['1700081020'] },
    });
  });

  it.each<[Claims, Partial<JwtAuthenticatorConfig>, string]>([
    [{}, {}, 'oidc: parse username claims "sub": claim not present'],
    [{ sub: 1 }, {}, 'oidc: parse username claims "sub": json: cannot unmarshal number into Go value of type string'],
    [
      { email: 'a', email_verified: false },
      { claimMappings: { username: { claim: 'email', prefix: '' } } },
      'oidc: email not verified',
    ],
    [
      { email: 'a', email_verified: 'true' },
      { claimMappings: { username: { claim: 'email', prefix: '' } } },
      "oidc: parse 'email_verified' claim: json: cannot unmarshal string into Go value of type bool",
    ],
    [
      { sub: '' },
      { claimMappings: { username: { expression: 'claims.sub' } } },
      'oidc: empty username via CEL expression is not allowed',
    ],
    [
      { sub: 1 },
      { claimMappings: { username: { expression: 'claims.sub' } } },
      'oidc: error evaluating username claim expression: username claim expression must return a string',
    ],
    [
      { sub: 'a', groups: [1] },
      { claimMappings: { ...bySubject, groups: { claim: 'groups', prefix: '' } } },
      'oidc: parse groups claim "groups": json: cannot unmarshal number into Go value of type string',
    ],
    [
      { sub: 'a', groups: 1 },
      { claimMappings: { ...bySubject, groups: { expression: 'claims.groups' } } },
      'oidc: error evaluating group claim expression: expression must return a string or a list of strings',
    ],
    [
      { sub: 'a' },
      { claimValidationRules: [{ claim: 'hd', requiredValue: 'x' }] },
      'oidc: required claim hd not present in ID token',
    ],
    [
      { sub: 'a', hd: 'y' },
      { claimValidationRules: [{ claim: 'hd', requiredValue: 'x' }] },
      'oidc: required claim hd value does not match. Got = y, want = x',
    ],
    [
      { sub: 'a', aud: ['foo'] },
      {
        claimValidationRules: [
          {
            expression: 'sets.equivalent(claims.aud, ["bar", "foo"])',
            message: 'audience must exactly contain [bar, foo]',
          },
        ],
      },
      `oidc: error evaluating claim validation expression: validation expression 'sets.equivalent(claims.aud, ["bar", "foo"])' failed: audience must exactly contain [bar, foo]`,
    ],
    [
      { sub: 'system:x' },
      { userValidationRules: [{ expression: "!user.username.startsWith('system:')", message: 'reserved' }] },
      "oidc: error evaluating user info validation rule: validation expression '!user.username.startsWith('system:')' failed: reserved",
    ],
    [
      { sub: 'a' },
      { claimValidationRules: [{ expression: 'claims.hd == "example.com"' }] },
      `expression 'claims.hd == "example.com"' resulted in error: no such key: hd`,
    ],
  ])('cannot be told from %j with %j', (claims, part, message) => {
    expect(() => userOf(claims, part)).toThrow(message);
  });

  it('is a user or an error, whatever an issuer signs', async () => {
    const claimMappings = {
      username: { claim: 'sub', prefix: '' },
      groups: { expression: 'claims.?groups.orValue([])' },
      extra: [{ key: 'a.b/c', valueExpression: 'claims.?jti.orValue("") == "" ? claims.?x : claims.?y' }],
    };
    const claims = fc.dictionary(
      fc.constantFrom('sub', 'groups', 'jti', 'x', 'y', '__proto__'),
      fc.jsonValue({ maxDepth: 2 }),
    );
    await fc.assert(
      fc.property(claims, (found) => {
        try {
          expect(typeof userOf(found, { claimMappings }).name).toBe('string');
        } catch (error) {
          expect([ClaimsError, ExpressionError]).toContainEqual((error as Error).constructor);
        }
      }),
      { seed: 1, numRuns: 200 },
    );
  });
});
