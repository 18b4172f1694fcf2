import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { compileConfiguration } from './compile-configuration.ts';
import {
  AuthenticationConfigurationError,
  readAuthenticationConfiguration,
} from './read-authentication-configuration.ts';

const head = 'apiVersion: apiserver.config.k8s.io/v1\nkind: AuthenticationConfiguration\n';
const body = `jwt:
- issuer:
    url: https://example.com
    audiences: [my-app, "other"]
    audienceMatchPolicy: MatchAny
  claimMappings:
    username: {claim: sub, prefix: ""}
anonymous:
  enabled: yes
  conditions: [{path: /livez}]
`;
const expected = {
  jwt: [
    {
      issuer: { url: 'https://example.com', audiences: ['my-app', 'other'], audienceMatchPolicy: 'MatchAny' },
      claimMappings: { username: { claim: 'sub', prefix: '' } },
    },
  ],
  anonymous: { enabled: true, conditions: [{ path: '/livez' }] },
};

describe('an AuthenticationConfiguration', () => {
  it.each(['v1', 'v1beta1', 'v1alpha1'])('of %s is read as it is', (version) => {
    expect(readAuthenticationConfiguration(head.replace('/v1', `/${version}`) + body)).toMatchObject(expected);
  });

  it('may be JSON, or come from any editor', () => {
    const text = head + body;
    const json = { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'AuthenticationConfiguration', ...expected };
    expect(readAuthenticationConfiguration(JSON.stringify(json))).toMatchObject(expected);
    expect(readAuthenticationConfiguration(Buffer.from(`\uFEFF${text.replaceAll('\n', '\r\n')}`))).toMatchObject(
      expected,
    );
    expect(readAuthenticationConfiguration(Buffer.from(`\uFEFF${text}`, 'utf16le'))).toMatchObject(expected);
  });

  it.each([
    ['', 'empty config data'],
    ['jwt: []', `Object 'Kind' is missing in '{"jwt":[]}'`],
    ['kind: AuthenticationConfiguration', "Object 'apiVersion' is missing in"],
    [
      head.replace('/v1', '/v2'),
      'no kind "AuthenticationConfiguration" is registered for version "apiserver.config.k8s.io/v2"',
    ],
    [`${head}jwt: {`, "couldn't get version/kind; json parse error: yaml: line"],
    [`${head}jwt: [{issuer: {uri: x}}]`, 'strict decoding error: unknown field "jwt[0].issuer.uri"'],
    [`${head}jwt: []\njwt: []`, 'line 4: key "jwt" already set in map'],
    [
      `${head}jwt: [{issuer: {audiences: a}}]`,
      'json: cannot unmarshal string into Go struct field Issuer.jwt.issuer.audiences of type []string',
    ],
  ])('%j is refused', (text, message) => {
    expect(() => readAuthenticationConfiguration(text)).toThrow(AuthenticationConfigurationError);
    expect(() => readAuthenticationConfiguration(text)).toThrow(message);
  });

  it.each([
    'jwt: [{}]',
    'jwt: [null]',
    'jwt: null',
    'anonymous: {}',
    'jwt: [{issuer: null, claimMappings: {extra: [null]}}]',
  ])('of %s has findings, if any', (text) => {
    const { findings } = compileConfiguration(readAuthenticationConfiguration(head + text), []);
    expect(findings.length > 0).toBe(text.includes('['));
  });

  it('that somebody has damaged is read or refused, never worse', async () => {
    const text = head + body;
    const damage = fc.tuple(fc.nat(text.length), fc.nat(8), fc.string({ unit: fc.constantFrom(...'{}[]:,-"\n &*a1') }));
    await fc.assert(
      fc.property(damage, ([at, length, inserted]) => {
        try {
          const damaged = text.slice(0, at) + inserted + text.slice(at + length);
          compileConfiguration(readAuthenticationConfiguration(damaged), []);
        } catch (error) {
          expect(error).toBeInstanceOf(AuthenticationConfigurationError);
        }
      }),
      { seed: 1, numRuns: 300 },
    );
  });
});
