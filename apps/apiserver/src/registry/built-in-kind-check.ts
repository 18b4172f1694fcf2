import { apiVersionOf, type GroupVersion, parseApiVersion, type ResourceLookup } from '@orrery/api';
import { typeMetaProblem, unregisteredKind } from '../type-meta/type-meta.ts';

export interface ExpectedKind extends GroupVersion {
  readonly kind: string;
}

/** Why a body is not of the kind that its path takes. */
export type KindProblem =
  | { readonly type: 'unreadable' | 'otherVersion'; readonly detail: string }
  | { readonly type: 'otherKind'; readonly detail: string; readonly got: ExpectedKind };

/** The groups that upstream serves with a scheme of their own, which knows no other group. */
const ownSchemes: ReadonlyMap<string, string> = new Map([
  ['apiextensions.k8s.io', 'pkg/apiserver/apiserver.go:55'],
  ['apiregistration.k8s.io', 'pkg/apiserver/scheme/scheme.go:28'],
]);

/** Removed versions that upstream can still decode, and whose fields are those of the stable kind. */
const removedVersions: Readonly<Record<string, readonly string[]>> = {
  'apps/v1beta1': ['Deployment', 'StatefulSet'],
  'apps/v1beta2': ['Deployment', 'StatefulSet', 'DaemonSet', 'ReplicaSet'],
  'extensions/v1beta1': ['Deployment', 'DaemonSet', 'ReplicaSet', 'NetworkPolicy'],
  'batch/v1beta1': ['CronJob'],
  'policy/v1beta1': ['PodDisruptionBudget'],
  'rbac.authorization.k8s.io/v1beta1': ['Role', 'RoleBinding', 'ClusterRole', 'ClusterRoleBinding'],
};

/** A patch that is made from an old manifest sets such a version. */
export function isInRemovedVersion(value: unknown, expected: ExpectedKind): boolean {
  const got = claimedKind(value, expected);
  return (
    typeof got !== 'string' &&
    got.kind === expected.kind &&
    got.group !== '' &&
    removedVersions[apiVersionOf(got)]?.includes(got.kind) === true
  );
}

/** A body may leave out kind and version. */
export function kindProblem(
  value: unknown,
  expected: ExpectedKind,
  resources: ResourceLookup,
): KindProblem | undefined {
  const got = claimedKind(value, expected);
  if (typeof got === 'string') return { type: 'unreadable', detail: got };
  const { group, version, kind } = got;
  if (group === expected.group && version === expected.version && kind === expected.kind) return undefined;
  const row = resources.byKind(group, version, kind);
  const isInScheme = group === expected.group || !(ownSchemes.has(group) || ownSchemes.has(expected.group));
  if (!row || row.custom || !isInScheme) {
    const scheme = ownSchemes.get(expected.group) ?? 'pkg/api/legacyscheme/scheme.go:30';
    const detail = unregisteredKind(apiVersionOf(got), kind, scheme);
    return { type: 'otherKind', detail, got };
  }
  if (kind === expected.kind) {
    const detail = `the API version in the data (${apiVersionOf(got)}) does not match the expected API version (${apiVersionOf(expected)})`;
    return { type: 'otherVersion', detail };
  }
  const internal = `${expected.group.split('.')[0] || 'core'}.${expected.kind}`;
  return { type: 'otherKind', detail: `converting (${version}.${kind}) to (${internal}): unknown conversion`, got };
}

/** Or why it cannot be read. */
export function claimedKind(value: unknown, expected: ExpectedKind): ExpectedKind | string {
  const problem = typeMetaProblem(value);
  if (problem !== undefined) return problem;
  const { apiVersion, kind } = value as Record<'apiVersion' | 'kind', string | null | undefined>;
  const parsed = parseApiVersion(apiVersion ?? '') ?? expected;
  const isImplied = parsed.version === '' && (parsed.group === '' || parsed.group === expected.group);
  const { group, version } = isImplied ? expected : parsed;
  return { group, version, kind: kind || expected.kind };
}
