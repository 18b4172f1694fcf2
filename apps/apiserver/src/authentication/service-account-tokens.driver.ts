import { TokenSigner } from '@orrery/certificates';
import type { Clock } from '@orrery/runtime';
import type { ServiceAccountConfig } from '../config/api-server-config.ts';

/** An object that a token is bound to: the token ends with it. */
export interface BoundReference {
  readonly name: string;
  readonly uid: string;
}

export interface TokenSubject {
  readonly namespace: string;
  readonly serviceAccount: BoundReference;
  readonly pod?: BoundReference;
  readonly node?: BoundReference;
  readonly secret?: BoundReference;
}

interface Claims {
  iss: string;
  sub: string;
  aud: string[];
  iat: number;
  nbf: number;
  exp: number;
  jti: string;
  'kubernetes.io': {
    namespace: string;
    serviceaccount: BoundReference;
    pod?: BoundReference;
    node?: BoundReference;
    secret?: BoundReference;
    warnafter?: number;
  };
}

/** Issues service account tokens. */
export class ServiceAccountTokens {
  private readonly signer: TokenSigner;

  constructor(
    private readonly config: ServiceAccountConfig,
    private readonly clock: Clock,
    private readonly uuid: () => string,
  ) {
    this.signer = new TokenSigner(config.privateKey);
  }

  get issuer(): string {
    return this.config.issuer;
  }

  /** `warnAfterSeconds`: when the use of the token begins to be noted, see `tokenLife`. */
  issue(...asked: Parameters<ServiceAccountTokens['claims']>): { token: string; expiresAtMs: number } {
    const claims = this.claims(...asked);
    return { token: this.signer.sign(claims), expiresAtMs: claims.exp * 1000 };
  }

  /** For another signer. */
  claims(subject: TokenSubject, audiences: readonly string[], lifeSeconds: number, warnAfterSeconds?: number): Claims {
    const now = Math.floor(this.clock.now() / 1000);
    const { namespace, serviceAccount, pod, node, secret } = subject;
    return {
      aud: audiences.length > 0 ? [...audiences] : [this.config.issuer],
      exp: now + lifeSeconds,
      iat: now,
      iss: this.config.issuer,
      jti: this.uuid(),
      'kubernetes.io': {
        namespace,
        serviceaccount: serviceAccount,
        ...(pod && { pod }),
        ...(node && { node }),
        ...(secret && { secret }),
        ...(warnAfterSeconds !== undefined && { warnafter: now + warnAfterSeconds }),
      },
      nbf: now,
      sub: `system:serviceaccount:${namespace}:${serviceAccount.name}`,
    };
  }
}
