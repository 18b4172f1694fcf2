import { Pod, type ResourceTable } from '@orrery/api';
import { operatorAnnotation } from '@orrery/api/simulation';
import type { AdmissionPlugin } from '../admission/admission.ts';
import type { AdmissionAttributes } from '../admission/admission-attributes.ts';
import { objectOf } from '../admission/admission-subject.ts';
import type { PolicyRule } from '../authorization/rbac/policy-rule.ts';
import type { RbacPolicy } from '../authorization/rbac/rbac-policy.ts';
import { operatorEvidence } from './operator-evidence.ts';

/** Charts aggregate their custom resources into these roles, which are meant for people and their tools. */
const generalRoles = ['admin', 'edit'];

/** Marks new pods that look like operators, for kubelets, which may not read RBAC objects. See ADR 0079. */
export class OperatorAdmission implements AdmissionPlugin {
  readonly name = 'SimulatedOperators';
  readonly about: AdmissionPlugin['about'] = [Pod];

  constructor(
    private readonly rbac: Pick<RbacPolicy, 'rulesOf'>,
    private readonly builtIn: Pick<ResourceTable, 'preferredVersion'>,
  ) {}

  admit(attributes: AdmissionAttributes): undefined {
    const pod = attributes.operation === 'CREATE' ? objectOf(attributes, Pod) : undefined;
    if (pod?.spec.restartPolicy !== 'Always') return;
    const evidence = operatorEvidence(pod, this.rulesOf(pod), this.isBuiltIn);
    if (evidence === undefined) delete pod.metadata.annotations?.[operatorAnnotation];
    else pod.metadata.annotations = { ...pod.metadata.annotations, [operatorAnnotation]: evidence };
  }

  /** The rules of the pod's ServiceAccount. Those of its groups are left out, since every pod has them. */
  private rulesOf({ metadata: { namespace = '' }, spec: { serviceAccountName = 'default' } }: Pod): PolicyRule[] {
    const user = { name: `system:serviceaccount:${namespace}:${serviceAccountName}`, groups: [] };
    return [...this.rbac.rulesOf(user, namespace)].flatMap((granted) =>
      granted.rule === undefined || (granted.role.kind === 'ClusterRole' && generalRoles.includes(granted.role.name))
        ? []
        : [granted.rule],
    );
  }

  /** Many roles still name the removed group `extensions`. */
  private readonly isBuiltIn = (group: string): boolean =>
    !group.includes('.') || this.builtIn.preferredVersion(group) !== undefined;
}
