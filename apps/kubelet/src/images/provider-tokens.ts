import { hash } from 'node:crypto';
import { type Pod, ServiceAccount } from '@orrery/api/objects';
import type { ApiClient } from '@orrery/client';
import type { Clock } from '@orrery/runtime';
import { ServiceAccountTokens } from '../volumes/service-account-tokens.ts';

/** A credential provider with these gets a token of the pod's ServiceAccount, in place of a secret that the whole node shares. */
export interface TokenAttributes {
  readonly serviceAccountTokenAudience: string;
  readonly cacheType: 'Token' | 'ServiceAccount';
  readonly requireServiceAccount: boolean;
  readonly requiredServiceAccountAnnotationKeys?: readonly string[];
  readonly optionalServiceAccountAnnotationKeys?: readonly string[];
}

export interface ProviderToken {
  /** Fields of the `CredentialProviderRequest`. */
  readonly request: {
    readonly serviceAccountToken: string;
    readonly serviceAccountAnnotations: Record<string, string>;
  };
  /** Requests with the same one may share a response. */
  readonly cacheKey: string;
  /** The ServiceAccount's uid. */
  readonly account: string;
}

const lifeSeconds = 3600;

/** Throws what is wrong with them. */
export function checkTokenAttributes(name: string, attributes: Partial<TokenAttributes> | null): void {
  const { serviceAccountTokenAudience, cacheType = '', requireServiceAccount } = attributes ?? {};
  if (
    !serviceAccountTokenAudience ||
    !['Token', 'ServiceAccount'].includes(cacheType) ||
    typeof requireServiceAccount !== 'boolean'
  )
    throw new Error(
      `provider "${name}": tokenAttributes need serviceAccountTokenAudience, requireServiceAccount, and the cacheType Token or ServiceAccount`,
    );
}

export class ProviderTokens {
  constructor(
    private readonly api: ApiClient,
    private readonly clock: Clock,
  ) {}

  /** The uid of the pod's ServiceAccount, if it has one. */
  async accountOf(pod: Pod): Promise<string | undefined> {
    return (await this.serviceAccountOf(pod))?.metadata.uid;
  }

  /** `skip`: the provider is not for this pod. `undefined`: it is called without a token. */
  async tokenFor(pod: Pod, attributes: TokenAttributes): Promise<ProviderToken | 'skip' | undefined> {
    if (!pod.spec.serviceAccountName) return attributes.requireServiceAccount ? 'skip' : undefined;
    const account = await this.serviceAccountOf(pod);
    if (!account) throw new Error(`the ServiceAccount ${pod.spec.serviceAccountName} does not exist`);
    const { uid, annotations = {} } = account.metadata;
    const { requiredServiceAccountAnnotationKeys: required = [], optionalServiceAccountAnnotationKeys: optional = [] } =
      attributes;
    if (required.some((key) => !Object.hasOwn(annotations, key))) return 'skip';
    const serviceAccountAnnotations = Object.fromEntries(
      Object.entries(annotations).filter(([key]) => required.includes(key) || optional.includes(key)),
    );
    // Pulls are rare, so no token is kept for a pod.
    const tokens = new ServiceAccountTokens(this.api, this.clock);
    const { token = '' } = await tokens.token(pod, attributes.serviceAccountTokenAudience, lifeSeconds);
    const shared = [uid, serviceAccountAnnotations, attributes.cacheType === 'Token' && token];
    return {
      request: { serviceAccountToken: token, serviceAccountAnnotations },
      cacheKey: hash('sha256', JSON.stringify(shared)),
      account: uid,
    };
  }

  private async serviceAccountOf({ metadata, spec }: Pod): Promise<ServiceAccount | undefined> {
    const { serviceAccountName: name } = spec;
    return name ? this.api.get(ServiceAccount, { namespace: metadata.namespace ?? '', name }) : undefined;
  }
}
