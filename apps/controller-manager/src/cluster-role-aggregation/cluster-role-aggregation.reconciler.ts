import { ClusterRole, keyOf, type ObjectKey, semanticEqual } from '@orrery/api/objects';
import type { Informers, Lister } from '@orrery/client';
import { done, type Outcome, type ReconcileContext, Reconciler, watch } from '@orrery/controller';
import { collectedRules } from './collected-rules.ts';

const collectingIndex = 'collecting';

/** Fills roles such as `admin` with the rules of the roles that carry their label. */
@Reconciler({
  watches: [watch(ClusterRole, collectingRoles)],
  name: 'clusterrole-aggregation-controller',
})
export class ClusterRoleAggregationReconciler {
  private readonly roles: Lister<ClusterRole>;

  constructor(informers: Informers) {
    this.roles = informers.for(ClusterRole, {
      indexes: { [collectingIndex]: (role) => (role.aggregationRule ? [''] : []) },
    }).lister;
  }

  async reconcile(key: ObjectKey, { api }: ReconcileContext): Promise<Outcome> {
    const role = this.roles.get(key);
    const rules = role && collectedRules(role, this.roles.list());
    if (role === undefined || rules === undefined || semanticEqual(rules, role.rules)) return done();
    // With the uid, the apply cannot create a role again that has just been deleted.
    const body = { metadata: { uid: role.metadata.uid }, ...(rules.length > 0 && { rules }) };
    const applied = await api.patch(
      ClusterRole,
      key,
      { type: 'apply', body, force: true },
      { fieldManager: 'clusterrole-aggregation-controller' },
    );
    // An apply without rules leaves those of another manager, such as an older release's updates.
    if (!semanticEqual(rules, applied.rules ?? [])) await api.update(ClusterRole, { ...applied, rules });
    return done();
  }
}

/** Any role may belong to any of them, and there are few. */
function collectingRoles(_: ClusterRole, informers: Informers): ObjectKey[] {
  return informers.for(ClusterRole).lister.byIndex(collectingIndex, '').map(keyOf);
}
