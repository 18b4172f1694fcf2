import { errorMessage } from '@orrery/runtime';
import type { CompactVerifyResult, JSONWebKeySet, JWK, LocalJWKSet } from 'jose';

type Jose = typeof import('jose');

/** A token that no key can help: not signed, not well-formed, or with an algorithm that is not allowed. */
export class TokenFormError extends Error {
  override readonly name = 'TokenFormError';
}

/** Checks signatures with a provider's public keys. */
export class KeySet {
  private constructor(
    private readonly jose: Jose,
    private readonly keys: LocalJWKSet,
  ) {}

  /** Rejects where the document is no JSON Web Key Set. Few clusters have identity providers: the library is loaded when it is needed. */
  static async read(document: Readonly<Record<string, unknown>>): Promise<KeySet> {
    const jose = await import('jose');
    const keys = Array.isArray(document.keys) ? document.keys.map(withoutHints) : undefined;
    return new KeySet(jose, jose.createLocalJWKSet({ keys } as JSONWebKeySet));
  }

  /** What was signed; `undefined` where none of the keys has signed it. Rejects with `TokenFormError`. */
  async verify(token: string, algorithms: readonly string[]): Promise<Uint8Array | undefined> {
    const { compactVerify, errors } = this.jose;
    const options = { algorithms: [...algorithms] };
    const noneFits = (error: unknown): undefined => {
      if (error instanceof errors.JWKSNoMatchingKey) return undefined;
      if (error instanceof errors.JWSSignatureVerificationFailed) return undefined;
      throw new TokenFormError(errorMessage(error), { cause: error });
    };
    const payloadOf = ({ payload }: CompactVerifyResult): Uint8Array => payload;
    try {
      return payloadOf(await compactVerify(token, this.keys, options));
    } catch (error) {
      if (!(error instanceof errors.JWKSMultipleMatchingKeys)) return noneFits(error);
      // Without an id in the token each key of its kind may be the one.
      for await (const key of error) {
        const payload = await compactVerify(token, key, options).then(payloadOf, noneFits);
        if (payload !== undefined) return payload;
      }
      return undefined;
    }
  }
}

/** Upstream chooses a key by its ID and type alone. The issuer's configuration limits the algorithms. */
function withoutHints(key: JWK | null): JWK {
  const { alg: _alg, key_ops: _operations, ...kept } = key ?? {};
  return kept;
}
