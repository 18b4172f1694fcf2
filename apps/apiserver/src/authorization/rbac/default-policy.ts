import type { ClusterRole, ClusterRoleBinding, ResourceTable } from '@orrery/api';
import { kubeletClientName } from '@orrery/service';
import type { SystemObject } from '../../registry/system-writer.ts';
import { defaultClusterRoles, stableKindGrants } from './default-cluster-roles.ts';
import { controllerRoles, featureGrants, optionalControllerRoles } from './default-controller-roles.ts';
import { policyRule, type RoleRules } from './default-rule.ts';
import { rbacGroup } from './rbac-policy.ts';

/** Roles and bindings that every cluster has, by resource. */
export interface DefaultPolicy {
  readonly clusterroles: readonly (SystemObject & Pick<ClusterRole, 'rules' | 'aggregationRule'>)[];
  readonly roles: DefaultPolicy['clusterroles'];
  readonly clusterrolebindings: readonly (SystemObject & Pick<ClusterRoleBinding, 'roleRef' | 'subjects'>)[];
  readonly rolebindings: DefaultPolicy['clusterrolebindings'];
}

/** Whoever sets it to `false` on a default role or binding keeps the object as it is. */
export const autoUpdate = 'rbac.authorization.kubernetes.io/autoupdate';

const annotations = { [autoUpdate]: 'true' };
const labels = { 'kubernetes.io/bootstrapping': 'rbac-defaults' };
const leases = ['create get list update watch', 'coordination.k8s.io'] as const;
const managerUser = 'User system:kube-controller-manager';
const schedulerUser = 'User system:kube-scheduler';

/** Each collects the roles that carry its label, and hands what it has to the next: `view` to `edit`, `edit` to `admin`. */
const collectingRoles: Readonly<Record<string, string | undefined>> = { admin: undefined, edit: 'admin', view: 'edit' };

const namespaceRoles: Readonly<Record<string, RoleRules>> = {
  'kube-public': {
    'system:controller:bootstrap-signer': [
      ['read', 'core', 'configmaps'],
      ['update', 'core', 'configmaps', 'cluster-info'],
      ['create patch update', 'core events.k8s.io', 'events'],
    ],
  },
  'kube-system': {
    'extension-apiserver-authentication-reader': [['read', 'core', 'configmaps', 'extension-apiserver-authentication']],
    'system::leader-locking-kube-controller-manager': [
      [...leases, 'leases'],
      [...leases, 'leasecandidates'],
    ],
    'system::leader-locking-kube-scheduler': [
      [...leases, 'leases'],
      [...leases, 'leasecandidates'],
    ],
    'system:controller:bootstrap-signer': [['read', 'core', 'secrets']],
    'system:controller:cloud-provider': [['create get list watch', 'core', 'configmaps']],
    'system:controller:token-cleaner': [
      ['delete get list watch', 'core', 'secrets'],
      ['create patch update', 'core events.k8s.io', 'events'],
    ],
  },
};

/** Who has which ClusterRole everywhere, besides the controllers; the binding has the role's name. */
const clusterSubjects: Readonly<Record<string, readonly string[]>> = {
  'cluster-admin': ['Group system:masters'],
  'system:basic-user': ['Group system:authenticated'],
  'system:cluster-trust-bundle-discovery': ['Group system:serviceaccounts'],
  'system:discovery': ['Group system:authenticated'],
  'system:kube-controller-manager': [managerUser],
  'system:kube-dns': ['ServiceAccount kube-dns'],
  'system:kube-scheduler': [schedulerUser],
  // Upstream leaves this one to kubeadm.
  'system:kubelet-api-admin': [`User ${kubeletClientName}`],
  'system:monitoring': ['Group system:monitoring'],
  // Nodes are authorized one by one.
  'system:node': [],
  'system:node-proxier': ['User system:kube-proxy'],
  'system:public-info-viewer': ['Group system:authenticated', 'Group system:unauthenticated'],
  'system:service-account-issuer-discovery': ['Group system:serviceaccounts'],
  'system:volume-scheduler': [schedulerUser],
};

/** Namespace, role, subjects; and the binding's name where it is not the role's. */
const namespaceSubjects: readonly (readonly [string, string, readonly string[], string?])[] = [
  ['kube-public', 'system:controller:bootstrap-signer', ['ServiceAccount bootstrap-signer']],
  [
    'kube-system',
    'extension-apiserver-authentication-reader',
    [managerUser, schedulerUser],
    'system::extension-apiserver-authentication-reader',
  ],
  [
    'kube-system',
    'system::leader-locking-kube-controller-manager',
    [managerUser, 'ServiceAccount kube-controller-manager', 'ServiceAccount leader-election-controller'],
  ],
  ['kube-system', 'system::leader-locking-kube-scheduler', [schedulerUser, 'ServiceAccount kube-scheduler']],
  ['kube-system', 'system:controller:bootstrap-signer', ['ServiceAccount bootstrap-signer']],
  ['kube-system', 'system:controller:cloud-provider', ['ServiceAccount cloud-provider']],
  ['kube-system', 'system:controller:token-cleaner', ['ServiceAccount token-cleaner']],
];

let known: DefaultPolicy | undefined;

/** With the usual resources it is made once for all API servers of a process, of which tests have many. */
export function defaultPolicy(served: ResourceTable): DefaultPolicy {
  const optional = optionalControllerRoles.filter(
    ([{ group, version, resource }]) => served.find(group, version, resource) ?? served.find(group, 'v1', resource),
  );
  const grants = stableKindGrants.filter(([, [, group, resource]]) => served.find(group, 'v1', resource));
  for (const [feature, ...grant] of featureGrants) if (served.release.has(feature)) grants.push(grant);
  if (optional.length + grants.length > 0) {
    return makePolicy(Object.assign({}, controllerRoles, ...optional.map(([, roles]) => roles)), grants);
  }
  known ??= makePolicy(controllerRoles);
  return known;
}

function makePolicy(ofControllers: RoleRules, grants: typeof stableKindGrants = []): DefaultPolicy {
  const clusterRoles = { ...defaultClusterRoles };
  for (const [name, rules] of Object.entries(ofControllers)) clusterRoles[controllerRoleName(name)] = rules;
  for (const [name, rule] of grants) clusterRoles[name] = [...(clusterRoles[name] ?? []), rule];
  const controllers = Object.keys(ofControllers);
  return {
    clusterroles: [
      ...Object.keys(collectingRoles).map(collectingRole),
      ...Object.entries(clusterRoles).map(([name, rules]) => role(name, '', rules)),
    ],
    roles: Object.entries(namespaceRoles).flatMap(([namespace, roles]) =>
      Object.entries(roles).map(([name, rules]) => role(name, namespace, rules)),
    ),
    clusterrolebindings: [
      ...Object.entries(clusterSubjects)
        .filter(([name]) => name in clusterRoles)
        .map(([name, subjects]) => binding(name, '', name, subjects)),
      ...controllers.map((name) =>
        binding(controllerRoleName(name), '', controllerRoleName(name), [`ServiceAccount ${name}`]),
      ),
    ],
    rolebindings: namespaceSubjects.map(([namespace, roleName, subjects, name = roleName]) =>
      binding(name, namespace, roleName, subjects),
    ),
  };
}

function controllerRoleName(name: string): string {
  return `system:controller:${name}`;
}

function role(name: string, namespace: string, rules: RoleRules[string]): DefaultPolicy['clusterroles'][number] {
  const collector = /^system:aggregate-to-(.+)$/.exec(name)?.[1];
  return { metadata: metadataOf(name, namespace, collector), rules: rules.map(policyRule) };
}

function collectingRole(name: string): DefaultPolicy['clusterroles'][number] {
  return {
    metadata: metadataOf(name, '', collectingRoles[name]),
    aggregationRule: { clusterRoleSelectors: [{ matchLabels: aggregationLabel(name) }] },
  };
}

function metadataOf(name: string, namespace: string, collector?: string): SystemObject['metadata'] {
  return {
    name,
    ...(namespace !== '' && { namespace }),
    annotations,
    labels: { ...labels, ...(collector !== undefined && aggregationLabel(collector)) },
  } as SystemObject['metadata'];
}

function aggregationLabel(collector: string): Record<string, string> {
  return { [`rbac.authorization.k8s.io/aggregate-to-${collector}`]: 'true' };
}

function binding(
  name: string,
  namespace: string,
  roleName: string,
  subjects: readonly string[],
): DefaultPolicy['clusterrolebindings'][number] {
  return {
    metadata: metadataOf(name, namespace),
    roleRef: { apiGroup: rbacGroup, kind: namespace === '' ? 'ClusterRole' : 'Role', name: roleName },
    ...(subjects.length > 0 && { subjects: subjects.map(subjectOf) }),
  };
}

/** `User x`, `Group x`, or a ServiceAccount of `kube-system`. */
function subjectOf(text: string) {
  const [kind = '', name = ''] = text.split(' ');
  return kind === 'ServiceAccount' ? { kind, name, namespace: 'kube-system' } : { kind, name, apiGroup: rbacGroup };
}
