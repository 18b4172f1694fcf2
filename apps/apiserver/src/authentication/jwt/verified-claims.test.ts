import { generateKeyPairSync, sign } from 'node:crypto';
import { expect, it } from '@jest/globals';
import { virtualHost } from '@orrery/runtime';
import { IdentityProvider } from './identity-provider.ts';
import { verifiedClaims } from './verified-claims.ts';

const issuer = 'https://provider.example';
const usualPair = generateKeyPairSync('rsa', { modulusLength: 2048 });

async function verified({ hints = {}, claims = {}, alg = 'RS256', pair = usualPair }) {
  const keys = [{ ...pair.publicKey.export({ format: 'jwk' }), kid: 'one', ...hints }];
  const body = JSON.stringify({ issuer, jwks_uri: `${issuer}/keys`, keys });
  const exchange = async () => ({ status: 200, contentType: 'application/json', body });
  const provider = new IdentityProvider({ url: issuer }, exchange, virtualHost({ seed: 1 }));
  await provider.start();
  const parts = [
    { alg, kid: 'one' },
    { iss: issuer, aud: 'api', exp: 2_000, ...claims },
  ];
  const text = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  const token = `${text}.${sign(`sha${alg.slice(2)}`, Buffer.from(text), pair.privateKey).toString('base64url')}`;
  return verifiedClaims(token, provider, { algorithms: ['RS256', 'RS512'], audiences: ['api'] }, 1_000_000);
}

it.each([
  { alg: 'RS512', hints: { alg: 'RS256' } },
  { hints: { key_ops: ['sign', 'verify'] } },
  { claims: { exp: '2000', nbf: '900' } },
])('accepts %j, as upstream does', async (token) => {
  expect(await verified(token)).toMatchObject({ iss: issuer });
});

it.each([
  ['an expiry as text that has passed', { claims: { exp: '999' } }, 'expired'],
  ['an expiry that is no number', { claims: { exp: 'Infinity' } }, 'expired'],
  ['an algorithm that is not configured', { alg: 'RS384', hints: { alg: 'RS384' } }, 'not allowed'],
  ['an RSA key of 1,024 bits', { pair: generateKeyPairSync('rsa', { modulusLength: 1024 }) }, '2048 bits'],
])('rejects %s', async (_, token, reason) => {
  await expect(verified(token)).rejects.toThrow(reason);
});
