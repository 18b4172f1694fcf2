import { createHash, createPublicKey, type KeyObject, verify, type webcrypto } from 'node:crypto';
import { BoundedMap } from '@orrery/runtime';
import type { Claims } from '../jwt/claims-value.ts';
import { claimsOf } from '../jwt/token-claims.ts';

/** A file holds no key that signatures can be checked with. */
export class VerificationKeyError extends Error {
  override readonly name = 'VerificationKeyError';
}

export type PublicJwk = webcrypto.JsonWebKey & { readonly kid: string; readonly alg: string };

/** Tokens whose signatures are remembered: a pod sends the same one with each request. */
const rememberedMax = 16_384;
const pemBlock = /-----BEGIN ([A-Z0-9 ]+)-----[^-]+-----END \1-----/g;
/** What signs with an algorithm: `rsa`, or the curve of an EC key. */
const algorithms: ReadonlyMap<string, { readonly key: string; readonly hash: string }> = new Map([
  ['RS256', { key: 'rsa', hash: 'sha256' }],
  ['RS384', { key: 'rsa', hash: 'sha384' }],
  ['RS512', { key: 'rsa', hash: 'sha512' }],
  ['ES256', { key: 'prime256v1', hash: 'sha256' }],
  ['ES384', { key: 'secp384r1', hash: 'sha384' }],
  ['ES512', { key: 'secp521r1', hash: 'sha512' }],
]);

/** The keys that may have signed service account tokens: the one that signs now, and those that did before or will. */
export class VerificationKeys {
  private byId: ReadonlyMap<string, KeyObject>;
  private unpublished: readonly string[] = [];
  private known = new BoundedMap<string, Claims>(rememberedMax);

  /** `pems`: public or private keys or certificates, several in one text where need be. Throws `VerificationKeyError`. */
  constructor(pems: readonly string[]) {
    this.byId = new Map(pems.flatMap(keysOf).map((key) => [keyId(key), key]));
  }

  /** Tokens of a key that is left out are no longer valid. */
  replace(keys: readonly { id: string; key: KeyObject; isPublished: boolean }[]): void {
    this.byId = new Map(keys.map(({ id, key }) => [id, key]));
    this.unpublished = keys.filter(({ isPublished }) => !isPublished).map(({ id }) => id);
    this.known = new BoundedMap(rememberedMax);
  }

  hasKeyOf(token: string): boolean {
    return this.known.get(token) !== undefined || this.candidates(headerOf(token)?.kid).length > 0;
  }

  /** For others who check tokens by themselves: JSON Web Keys. */
  publicJwks(): PublicJwk[] {
    return [...this.byId]
      .filter(([kid]) => !this.unpublished.includes(kid))
      .map(([kid, key]) => {
        const kind = kindOf(key);
        const alg = [...algorithms].find(([, algorithm]) => algorithm.key === kind)?.[0] ?? '';
        return { use: 'sig', kid, alg, ...key.export({ format: 'jwk' }) };
      });
  }

  /** The claims of a token whose signature has been checked before. */
  remembered(token: string): Claims | undefined {
    return this.known.get(token);
  }

  /** The claims of a token that one of the keys has signed; a text tells why none has, in upstream's words. */
  claimsOf(token: string): Claims | string {
    const known = this.known.get(token);
    if (known !== undefined) return known;
    const [head = '', body = '', signature = ''] = token.split('.');
    const header = headerOf(token);
    const candidates = this.candidates(header?.kid);
    if (candidates.length === 0) return 'invalid signature, no keys found';
    const signed = Buffer.from(`${head}.${body}`);
    const isSigned = candidates.some((key) => holds(key, header?.alg, signed, Buffer.from(signature, 'base64url')));
    const claims = isSigned ? claimsOf(Buffer.from(body, 'base64url')) : undefined;
    if (claims === undefined) return 'go-jose/go-jose: error in cryptographic primitive';
    this.known.set(token, claims);
    return claims;
  }

  /** Tokens of old have no id of their key. */
  private candidates(id: unknown): readonly KeyObject[] {
    if (typeof id !== 'string' || id === '') return [...this.byId.values()];
    const key = this.byId.get(id);
    return key === undefined ? [] : [key];
  }
}

function headerOf(token: string): Claims | undefined {
  return claimsOf(Buffer.from(token.split('.', 1).join(), 'base64url'));
}

function keysOf(pem: string): KeyObject[] {
  const keys = [...pem.matchAll(pemBlock)].flatMap(([block]) => {
    try {
      return [createPublicKey(block)];
    } catch {
      // Upstream skips what is no key, such as parameters of a curve.
      return [];
    }
  });
  if (keys.length > 0) return keys;
  throw new VerificationKeyError('data does not contain any valid RSA or ECDSA public keys');
}

/** As `kid` in the header of tokens. */
function keyId(key: KeyObject): string {
  return createHash('sha256')
    .update(key.export({ type: 'spki', format: 'der' }))
    .digest('base64url');
}

function holds(key: KeyObject, name: unknown, signed: Uint8Array, signature: Uint8Array): boolean {
  const algorithm = algorithms.get(String(name));
  if (algorithm === undefined || algorithm.key !== kindOf(key)) return false;
  return verify(algorithm.hash, signed, { key, dsaEncoding: 'ieee-p1363' }, signature);
}

function kindOf({ asymmetricKeyType, asymmetricKeyDetails }: KeyObject): string | undefined {
  return asymmetricKeyType === 'ec' ? asymmetricKeyDetails?.namedCurve : asymmetricKeyType;
}
