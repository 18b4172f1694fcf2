import { keyOf, type ObjectKey, Secret } from '@orrery/api/objects';
import type { Informers, Lister } from '@orrery/client';
import { done, type Outcome, type ReconcileContext, Reconciler, requeueAfter, watch } from '@orrery/controller';
import type { Clock } from '@orrery/runtime';
import { BootstrapToken, expiryOf } from './bootstrap-token.ts';

/** Deletes bootstrap tokens whose time is over. */
@Reconciler({
  watches: [watch(BootstrapToken, (secret) => [keyOf(secret)])],
  name: 'token-cleaner-controller',
})
export class TokenCleanerReconciler {
  private readonly secrets: Lister<Secret>;

  constructor(
    informers: Informers,
    private readonly clock: Clock,
  ) {
    this.secrets = informers.for(BootstrapToken).lister;
  }

  async reconcile(key: ObjectKey, { api }: ReconcileContext): Promise<Outcome> {
    const secret = this.secrets.get(key);
    const end = secret && expiryOf(secret);
    if (secret === undefined || end === undefined) return done();
    const rest = end - this.clock.now();
    if (rest > 0) return requeueAfter(rest);
    await api.delete(Secret, key, { preconditions: { uid: secret.metadata.uid } });
    return done();
  }
}
