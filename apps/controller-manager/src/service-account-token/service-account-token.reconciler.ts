import { keyOf, keyText, type ObjectKey, Secret, ServiceAccount, semanticEqual } from '@orrery/api/objects';
import { TokenSigner } from '@orrery/certificates';
import type { ApiClient, Informers, Lister } from '@orrery/client';
import { done, type Outcome, type ReconcileContext, Reconciler, select, watch } from '@orrery/controller';
import { isOwner, type TokenOwner, tokenOwner, withToken } from './service-account-token.ts';

export const TokenSecret: typeof Secret = select(Secret, { fieldSelector: 'type=kubernetes.io/service-account-token' });
const ownerIndex = 'account of token';
const mentionIndex = 'secrets of account';

/**
 * Fills Secrets of the type `kubernetes.io/service-account-token`, and deletes them with their account. Such a token has no end; those of the TokenRequest
 * API are the better ones.
 */
@Reconciler({
  watches: [
    watch(TokenSecret, (secret) => (tokenOwner(secret) === undefined ? [] : [keyOf(secret)])),
    watch(ServiceAccount, (account, informers) =>
      tokensOf(informers)
        .byIndex(ownerIndex, keyText(keyOf(account)))
        .map(keyOf),
    ),
  ],
  name: 'serviceaccount-token-controller',
})
export class ServiceAccountTokenReconciler {
  private readonly accounts: Lister<ServiceAccount>;
  private readonly secrets: Lister<Secret>;
  private readonly signer: TokenSigner | undefined;

  /** `signingKey`: PEM; without it no Secret is filled. */
  constructor(
    informers: Informers,
    private readonly certificateAuthority: string,
    signingKey: string | undefined,
  ) {
    this.accounts = informers.for(ServiceAccount, { indexes: { [mentionIndex]: secretsOfAccount } }).lister;
    this.secrets = tokensOf(informers);
    this.signer = signingKey === undefined ? undefined : new TokenSigner(signingKey);
  }

  async reconcile(key: ObjectKey, { api, signal }: ReconcileContext): Promise<Outcome> {
    const { signer } = this;
    if (signer === undefined) return done();
    const secret = this.secrets.get(key);
    if (secret === undefined) {
      for (const account of this.accounts.byIndex(mentionIndex, keyText(key))) {
        const secrets = account.secrets?.filter(({ name }) => name !== key.name);
        if (!signal.aborted) await api.update(ServiceAccount, { ...account, secrets });
      }
      return done();
    }
    const owner = tokenOwner(secret);
    if (owner === undefined || secret.metadata.deletionTimestamp !== undefined) return done();
    const account = await this.accountOf(owner, key.namespace, api);
    if (signal.aborted) return done();
    if (account === undefined) {
      await api.delete(Secret, key, { preconditions: { uid: secret.metadata.uid } });
      return done();
    }
    const filled = withToken(secret, account, this.certificateAuthority, signer);
    if (!semanticEqual(filled, secret)) await api.update(Secret, filled);
    return done();
  }

  /** What the cache does not know may only just have been made. */
  private async accountOf(owner: TokenOwner, namespace: string, api: ApiClient): Promise<ServiceAccount | undefined> {
    const key = { namespace, name: owner.name };
    const cached = this.accounts.get(key);
    if (cached !== undefined && isOwner(cached, owner)) return cached;
    const account = await api.get(ServiceAccount, key);
    return account !== undefined && isOwner(account, owner) ? account : undefined;
  }
}

function tokensOf(informers: Informers): Lister<Secret> {
  return informers.for(TokenSecret, { indexes: { [ownerIndex]: accountOfSecret } }).lister;
}

function accountOfSecret(secret: Secret): string[] {
  const owner = tokenOwner(secret);
  return owner === undefined ? [] : [keyText({ namespace: secret.metadata.namespace ?? '', name: owner.name })];
}

function secretsOfAccount({ metadata: { namespace = '' }, secrets = [] }: ServiceAccount): string[] {
  return secrets.flatMap(({ name }) => (name ? [keyText({ namespace, name })] : []));
}
