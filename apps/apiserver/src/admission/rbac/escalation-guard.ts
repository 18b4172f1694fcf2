import {
  type ApiObject,
  ClusterRole,
  ClusterRoleBinding,
  Findings,
  notFound,
  Role,
  RoleBinding,
  semanticEqual,
} from '@orrery/api';
import { quotedList } from '../../authentication/jwt/token-claims.ts';
import type { Authorizer } from '../../authorization/authorizer.ts';
import { everything, type PolicyRule } from '../../authorization/rbac/policy-rule.ts';
import { type RbacPolicy, rbacGroup } from '../../authorization/rbac/rbac-policy.ts';
import { joinedByResource, permissionCount, uncoveredRules } from '../../authorization/rbac/rule-coverage.ts';
import { resourceAttributes } from '../../request-info/resource-attributes.ts';
import type { AdmissionPlugin } from '../admission.ts';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import { admissionForbidden } from '../admission-forbidden.ts';

const roles = ['roles', 'clusterroles'];
const bindings = ['rolebindings', 'clusterrolebindings'];
const fullAuthority: readonly PolicyRule[] = [
  { verbs: [everything], apiGroups: [everything], resources: [everything] },
  { verbs: [everything], nonResourceURLs: [everything] },
];

/** Combinations of API group, resource, name and verb that are checked one by one for a user without `escalate` or `bind`. */
const permissionsMax = 50_000;

/** Nobody hands out more rights than he has, unless he may `escalate` the role or `bind` it. */
export class EscalationGuard implements AdmissionPlugin {
  readonly name = 'RBAC';
  readonly about: AdmissionPlugin['about'] = [ClusterRole, ClusterRoleBinding, Role, RoleBinding];

  constructor(
    private readonly policy: RbacPolicy,
    private readonly authorizer: Authorizer,
  ) {}

  async validate(attributes: AdmissionAttributes): Promise<void> {
    const { info, object, old, user } = attributes;
    if (object === undefined || user.groups.includes('system:masters')) return;
    if (old !== undefined && isReleased(old, object)) return;
    if (roles.includes(info.resource)) await this.checkRole(attributes, object as unknown as ClusterRole);
    if (bindings.includes(info.resource)) await this.checkBinding(attributes, object as unknown as ClusterRoleBinding);
  }

  private async checkRole(
    attributes: AdmissionAttributes,
    { rules = [], aggregationRule }: ClusterRole,
  ): Promise<void> {
    const { info, name, namespace, user, old } = attributes;
    const asked = { verb: 'escalate', group: rbacGroup, version: '*', resource: info.resource, name, namespace };
    if ((await this.authorizer.decide(user, resourceAttributes(asked))).verdict === 'allow') return;
    this.confirmHeld(attributes, rules);
    // A collecting role may gain any rule later.
    const collects = [aggregationRule, (old as ClusterRole | undefined)?.aggregationRule].some(
      (rule) => (rule?.clusterRoleSelectors ?? []).length > 0,
    );
    if (collects && this.missing(attributes, fullAuthority).length > 0) {
      throw admissionForbidden(attributes, 'must have cluster-admin privileges to use the aggregationRule');
    }
  }

  private async checkBinding(attributes: AdmissionAttributes, { roleRef }: ClusterRoleBinding): Promise<void> {
    const { namespace, user } = attributes;
    const resource = roleRef.kind === 'Role' ? 'roles' : 'clusterroles';
    const { name, apiGroup = '' } = roleRef;
    const asked = { verb: 'bind', group: apiGroup, version: '*', resource, name, namespace };
    if ((await this.authorizer.decide(user, resourceAttributes(asked))).verdict === 'allow') return;
    const rules = this.policy.rulesOfRole(roleRef, namespace);
    if (typeof rules === 'string') throw notFound({ group: rbacGroup, resource }, name);
    this.confirmHeld(attributes, rules);
  }

  private confirmHeld(attributes: AdmissionAttributes, rules: readonly PolicyRule[]): void {
    const count = permissionCount(rules);
    if (count > permissionsMax) {
      const limit = `limit is ${permissionsMax} without the verb escalate or bind`;
      throw admissionForbidden(attributes, `the role grants ${count} permissions: ${limit}`);
    }
    const missing = new Findings<PolicyRule>();
    for (const right of this.missing(attributes, rules)) {
      if (!missing.isFull) missing.add(right, JSON.stringify(right).length);
    }
    if (missing.items.length === 0) return;
    const { name, groups } = attributes.user;
    const subject = `user ${JSON.stringify(name)} (groups=${quotedList(groups)})`;
    const lines = [...new Set(joinedByResource(missing.items).map(ruleText))].sort();
    const head = `${subject} is attempting to grant RBAC permissions not currently held:`;
    throw admissionForbidden(attributes, [head, ...lines].join('\n'));
  }

  private missing({ user, namespace }: AdmissionAttributes, rules: readonly PolicyRule[]): PolicyRule[] {
    const held: PolicyRule[] = [];
    for (const { rule } of this.policy.rulesOf(user, namespace)) if (rule !== undefined) held.push(rule);
    return uncoveredRules(held, rules);
  }
}

/** Only what garbage collection needs has changed: owners and finalizers. */
function isReleased(old: ApiObject, object: ApiObject): boolean {
  const { ownerReferences, finalizers, managedFields } = old.metadata;
  const metadata = { ...object.metadata, ownerReferences, finalizers, managedFields };
  return semanticEqual({ ...object, metadata }, old);
}

/** A rule as upstream prints it. */
function ruleText({ apiGroups, resources, nonResourceURLs, resourceNames, verbs }: PolicyRule): string {
  const parts = Object.entries({
    APIGroups: apiGroups,
    Resources: resources,
    NonResourceURLs: nonResourceURLs,
    ResourceNames: resourceNames,
    Verbs: verbs,
  });
  const written = parts.filter(([, values]) => values !== undefined && values.length > 0);
  return `{${written.map(([name, values]) => `${name}:${quotedList(values ?? [])}`).join(', ')}}`;
}
