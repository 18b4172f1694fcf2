import type { Secret } from '@orrery/api';
import type { Clock } from '@orrery/runtime';
import { commonAudiences } from '../api-audiences.ts';
import type { Claims } from '../jwt/claims-value.ts';
import { issuerOf, quotedList, unverifiedClaims } from '../jwt/token-claims.ts';
import { refused, type TokenAuthenticator, type TokenVerdict } from '../token-authenticator.ts';
import type { BoundObjects } from './bound-objects.ts';
import { boundTokenVerdict } from './bound-token.ts';
import { lastUsedLabelOf, legacyIssuer, legacyTokenVerdict } from './legacy-token.ts';
import type { VerificationKeys } from './verification-keys.ts';

export interface ServiceAccountSettings {
  /** The first one signs; tokens of the others still count. */
  readonly issuers: readonly string[];
  readonly apiAudiences: readonly string[];
}

/** Sets labels on a Secret; what becomes of it is nobody's concern here. */
export type LabelSecret = (secret: Secret, labels: Readonly<Record<string, string>>) => void;

/** Tokens of service accounts, those of the TokenRequest API and those of Secrets. */
export class ServiceAccountAuthenticator implements TokenAuthenticator {
  constructor(
    private readonly settings: ServiceAccountSettings,
    private readonly keys: VerificationKeys,
    private readonly objects: BoundObjects,
    private readonly labelSecret: LabelSecret,
    private readonly clock: Clock,
  ) {}

  authenticate(token: string, audiences: readonly string[]): TokenVerdict {
    const issuer = issuerOf(this.keys.remembered(token) ?? unverifiedClaims(token));
    if (issuer !== legacyIssuer && !this.settings.issuers.includes(issuer)) return undefined;
    const claims = this.keys.claimsOf(token);
    if (typeof claims === 'string') return refused(claims);
    const offered = audiencesOf(claims);
    const { apiAudiences } = this.settings;
    const common = commonAudiences(offered.length > 0 ? offered : apiAudiences, audiences);
    if (common === undefined) {
      const [found, wanted] = [offered, audiences].map(quotedList);
      return refused(`token audiences ${found} is invalid for the target audiences ${wanted}`);
    }
    const verdict =
      issuer === legacyIssuer
        ? legacyTokenVerdict(token, claims, this.objects, (secret) => this.noteUse(secret))
        : boundTokenVerdict(claims, this.objects, this.clock.now());
    const annotations = {
      ...(offered.length === 0 && { 'authentication.k8s.io/legacy-token': String(claims.sub) }),
      ...verdict.annotations,
    };
    if (verdict.user === undefined) return { ...refused(verdict.problem), annotations };
    return { kind: 'accepted', user: verdict.user, audiences: common, annotations, warnings: verdict.warnings };
  }

  private noteUse(secret: Secret): void {
    const labels = lastUsedLabelOf(secret, this.clock.now());
    if (labels !== undefined) this.labelSecret(secret, labels);
  }
}

function audiencesOf({ aud = [] }: Claims): string[] {
  return [aud].flat().filter((audience) => typeof audience === 'string');
}
