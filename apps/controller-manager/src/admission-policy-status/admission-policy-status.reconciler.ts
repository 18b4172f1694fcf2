import { type KubernetesRelease, type ObjectKey, ValidatingAdmissionPolicy } from '@orrery/api/objects';
import type { Informers, Lister } from '@orrery/client';
import { done, type Outcome, type ReconcileContext, Reconciler } from '@orrery/controller';
import type { ObjectGraph } from '../object-graph/object-graph.ts';
import { typeWarnings } from './type-warnings.ts';
import { builtInKinds, customKinds } from './typed-kinds.ts';

/** Type-checks each generation of a ValidatingAdmissionPolicy, and reports the warnings in its status. */
@Reconciler({ for: ValidatingAdmissionPolicy, name: 'validatingadmissionpolicy-status-controller' })
export class AdmissionPolicyStatusReconciler {
  private readonly policies: Lister<ValidatingAdmissionPolicy>;

  constructor(
    informers: Informers,
    private readonly graph: Pick<ObjectGraph, 'readCrds'>,
    private readonly release: KubernetesRelease,
  ) {
    this.policies = informers.for(ValidatingAdmissionPolicy).lister;
  }

  async reconcile(key: ObjectKey, { api }: ReconcileContext): Promise<Outcome> {
    const policy = this.policies.get(key);
    if (policy === undefined) return done();
    const { metadata, spec, status } = policy;
    if ((status?.observedGeneration ?? 0) >= (metadata.generation ?? 1)) return done();
    const rules = spec.matchConstraints?.resourceRules ?? [];
    const groups = [...rules.flatMap(({ apiGroups }) => apiGroups ?? []), spec.paramKind?.apiVersion ?? ''];
    const crds = groups.some((group) => group.includes('.')) ? await this.graph.readCrds() : [];
    const expressionWarnings = typeWarnings(spec, [...builtInKinds(this.release), ...crds.flatMap(customKinds)]);
    const body = {
      metadata: { resourceVersion: metadata.resourceVersion },
      status: { observedGeneration: metadata.generation, typeChecking: { expressionWarnings } },
    };
    await api.patch(ValidatingAdmissionPolicy, key, { type: 'merge', body }, { subresource: 'status' });
    return done();
  }
}
