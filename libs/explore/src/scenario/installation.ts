import { type CustomResourceDefinition, type Deployment, parseApiVersion, type RoleBinding } from '@orrery/api/objects';
import { simulatedPodRuleDefinition } from '@orrery/api/simulation';
import type { ManifestDocument } from '@orrery/manifests';
import { ExploreError, type ManifestObject, type Scenario, type Step } from './scenario.ts';

type Account = Scenario['serviceAccount'];

const rbac = 'rbac.authorization.k8s.io';
/** Installers have objects of these groups, but not their CRDs. */
const deploymentGroups = ['cert-manager.io', 'monitoring.coreos.com'];
const ownAccount: Account = { namespace: 'default', name: 'explored-operator' };

export function crdOf(
  object: ManifestObject,
  documents: readonly ManifestDocument[],
): CustomResourceDefinition | undefined {
  return ofKind<CustomResourceDefinition>(documents, 'CustomResourceDefinition').find(
    ({ spec }) => spec?.group === groupOf(object) && spec.names?.kind === object.kind,
  );
}

/** The user's manifests, completed by their namespaces and the operator's identity. `named` is `namespace/name`. Throws `ExploreError`. */
export function planInstallation(
  documents: readonly ManifestDocument[],
  steps: readonly Step[],
  named: string | undefined,
): Pick<Scenario, 'installation' | 'serviceAccount'> {
  const kept = documents.filter(
    ({ object }) => !deploymentGroups.includes(groupOf(object)) || crdOf(object, documents),
  );
  const found = named === undefined ? boundAccount(kept) : parseAccount(named);
  const serviceAccount = found ?? ownAccount;
  const objects = [...kept.map(({ object }) => object), ...steps.flatMap((step) => step.objects)];
  const namespaces = new Set([
    serviceAccount.namespace,
    ...objects.flatMap(({ metadata }) => metadata.namespace || []),
  ]);
  const rules = {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    ...simulatedPodRuleDefinition,
  };
  const added = [
    ...[...namespaces].map((name) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } })),
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata: serviceAccount },
    ...(found ? [] : bindings(kept)),
    ...(objects.some(({ kind }) => kind === 'SimulatedPodRule') ? [rules] : []),
  ];
  return { serviceAccount, installation: [...added.map((object) => ({ object, origin: 'orrery explore' })), ...kept] };
}

/** The only ServiceAccount with a role, or else the only such one of a Deployment. */
function boundAccount(documents: readonly ManifestDocument[]): Account | undefined {
  const subjects = ofKind<RoleBinding>(documents, 'RoleBinding', 'ClusterRoleBinding').flatMap(subjectsOf);
  const deployed = ofKind<Deployment>(documents, 'Deployment').map(accountOf);
  const bound = [...new Set(subjects)];
  if (bound.length === 0) return undefined;
  const [only, another] = bound.length === 1 ? bound : bound.filter((account) => deployed.includes(account));
  if (only !== undefined && another === undefined) return parseAccount(only);
  throw new ExploreError(`the manifests bind ${bound.join(', ')}: name the operator's as serviceAccount in --steps`);
}

/** Its ServiceAccounts, as `namespace/name`. */
export function subjectsOf({ subjects, metadata }: RoleBinding): string[] {
  return (subjects ?? [])
    .filter(({ kind }) => kind === 'ServiceAccount')
    .map(({ namespace, name }) => `${namespace ?? metadata.namespace ?? 'default'}/${name}`);
}

/** `namespace/name`. */
export function accountOf({ metadata, spec }: Deployment): string {
  const pod = spec?.template?.spec;
  return `${metadata.namespace || 'default'}/${pod?.serviceAccountName || pod?.serviceAccount || 'default'}`;
}

function parseAccount(text: string): Account {
  const [namespace, name, more] = text.split('/');
  if (namespace && name && more === undefined) return { namespace, name };
  throw new ExploreError(`serviceAccount must be NAMESPACE/NAME, not ${JSON.stringify(text)}`);
}

/** Of all roles in the manifests; without any, of `cluster-admin`. */
function bindings(documents: readonly ManifestDocument[]): ManifestObject[] {
  const roles = ofKind<Omit<ManifestObject, 'apiVersion'>>(documents, 'Role', 'ClusterRole');
  if (roles.length === 0) roles.push({ kind: 'ClusterRole', metadata: { name: 'cluster-admin' } });
  return roles.map(({ kind, metadata: { namespace, name } }) => ({
    apiVersion: `${rbac}/v1`,
    kind: `${kind}Binding`,
    metadata: { namespace, name: `${ownAccount.name}-${name}` },
    roleRef: { apiGroup: rbac, kind, name },
    subjects: [{ kind: 'ServiceAccount', ...ownAccount }],
  }));
}

export function ofKind<T>(documents: readonly ManifestDocument[], ...kinds: string[]): T[] {
  return documents.flatMap(({ object }) => (kinds.includes(object.kind) ? [object as T] : []));
}

function groupOf({ apiVersion }: ManifestObject): string {
  return parseApiVersion(apiVersion)?.group ?? '';
}
