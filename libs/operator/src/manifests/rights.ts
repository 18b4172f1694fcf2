import {
  CustomResourceDefinition,
  Event,
  type GroupVersionResource,
  Lease,
  ResourceTable,
  Secret,
} from '@orrery/api/objects';
import { hasSelector, kindFactsOf } from '@orrery/client';
import { followedTypes, may, type Right } from '@orrery/controller';
import { isDefinedKind } from '../kind/define-kind.ts';
import type { DeclaredReconciler, Operator } from '../operator/operator.ts';
import { certificateSecretName, configurationsOf, convertedKinds } from './webhook-manifests.ts';

export interface Rule {
  readonly apiGroups: string[];
  readonly resources: string[];
  readonly resourceNames?: string[];
  readonly verbs: string[];
}

/** With a name, a right is for that one object. `onlyIn` replaces the operator's `namespaces`, where it has such. */
type NarrowRight = Right & { readonly name?: string; readonly onlyIn?: string };

/** By namespace; those for all namespaces and for cluster-scoped kinds are under `''`. */
type RulesByNamespace = ReadonlyMap<string, Rule[]>;

/** The rules of the operator's ClusterRole and Roles. */
export function manifestRules(operator: Operator): RulesByNamespace {
  const { name, reconcilers, webhooks } = operator;
  const keepsCaBundle = (type: GroupVersionResource, one: string) => ({
    ...may(['list', 'patch', 'watch'], type),
    name: one,
  });
  // RBAC cannot limit a POST to one name, but it can an apply.
  const lease = [may('create', Lease), { ...may(['get', 'update'], Lease), name }];
  const secret = {
    ...may(['create', 'get', 'list', 'patch', 'update', 'watch'], Secret),
    name: certificateSecretName(operator),
  };
  const work = [
    ...workRights(operator),
    ...configurationsOf(operator).map(({ type }) => keepsCaBundle(type, name)),
    ...convertedKinds(operator).map((kind) => keepsCaBundle(CustomResourceDefinition, kind)),
  ];
  return rulesByNamespace(operator, work, [
    ...(reconcilers.length > 0 ? lease : []),
    ...(webhooks.length > 0 ? [secret] : []),
  ]);
}

/** What it may do as a service on the bus, whose rules know no names. */
export function serviceRules(operator: Operator): (Rule & { readonly namespace?: string })[] {
  const { reconcilers, kinds, admissions, namespaces } = operator;
  const admits = [
    ...admissions.flatMap(({ rights = [] }) => rights),
    ...configurationsOf(operator).map(({ type }) => may(['create', 'patch'], type)),
  ];
  const defines = kinds.length > 0 ? [may(['create', 'patch'], CustomResourceDefinition)] : [];
  const leads = { ...may(['get', 'create', 'update'], Lease), onlyIn: 'kube-system' };
  const all = [...reconcilers.flatMap(rightsOf), leads, ...defines, ...admits];
  if (namespaces === undefined) return rulesOf(all);
  return [...rulesByNamespace(operator, all, [])].flatMap(([namespace, rules]) =>
    rules.map((rule) => (namespace === '' ? rule : { ...rule, namespace })),
  );
}

function workRights({ reconcilers, admissions }: Operator): NarrowRight[] {
  return [...reconcilers.flatMap(rightsOf), ...admissions.flatMap(({ rights = [] }) => rights)];
}

/** `home` are the rights in the operator's own namespace. */
function rulesByNamespace(
  operator: Operator,
  rights: readonly NarrowRight[],
  home: readonly NarrowRight[],
): RulesByNamespace {
  const { namespaces } = operator;
  const placed = new Map<string, NarrowRight[]>([
    ['', []],
    [operator.namespace, [...home]],
  ]);
  for (const right of rights) {
    const places =
      namespaces === undefined || isClusterScoped(right) ? [''] : right.onlyIn ? [right.onlyIn] : namespaces;
    for (const place of places) placed.set(place, [...(placed.get(place) ?? []), right]);
  }
  return new Map([...placed].map(([place, own]) => [place, rulesOf(own)]));
}

function isClusterScoped({ group, resource, isClusterScoped }: Right): boolean {
  const [plural] = resource.split('/');
  const builtIn = ResourceTable.ofAnyVersion()
    .all()
    .find((one) => one.group === group && one.resource === plural);
  return isClusterScoped === true || builtIn?.namespaced === false;
}

function rightsOf({ settings, syncs, finalizes }: DeclaredReconciler): NarrowRight[] {
  const { for: own, owns, prune, formerNames = [], rights: more = [] } = settings;
  const rights: NarrowRight[] = followedTypes(settings).map((type) => may(['list', 'watch'], type));
  // `sync` has `setStatus`, also for a custom resource whose CRD comes from elsewhere.
  if (isDefinedKind(own) || (syncs && isCustom(own))) rights.push(may('update', own, 'status'));
  // Clusters that enforce owner references, as OpenShift does, ask for it before `blockOwnerDeletion` is set.
  if (own !== undefined && owns.length > 0) rights.push(may('update', own, 'finalizers'));
  if (own !== undefined && (finalizes || formerNames.length > 0)) rights.push(may('patch', own));
  for (const type of owns) {
    rights.push(may(['create', 'patch'], type));
    if (!syncs) rights.push(may(['update', 'delete'], type));
    // The same clusters ask for `delete` before the owner of an existing object changes.
    else if (prune || settings.adopt) rights.push(may('delete', type));
    if (syncs && hasSelector(type)) rights.push(may('get', type));
  }
  // The Events of cluster-scoped objects are stored in `default`.
  const isOfCluster = own !== undefined && kindFactsOf(own)?.namespaced === false;
  if (syncs) rights.push({ ...may(['create', 'patch'], Event), ...(isOfCluster && { onlyIn: 'default' }) });
  return [...rights, ...more];
}

function isCustom(type: GroupVersionResource | undefined): type is GroupVersionResource {
  return type !== undefined && ResourceTable.ofAnyVersion().find(type.group, type.version, type.resource) === undefined;
}

/** One rule for each resource. */
function rulesOf(rights: readonly NarrowRight[]): Rule[] {
  const rules = new Map<string, Rule>();
  for (const { group, resource, name, verbs } of rights) {
    const id = `${group} ${resource} ${name}`;
    const all = [...new Set([...(rules.get(id)?.verbs ?? []), ...verbs])].sort();
    rules.set(id, { apiGroups: [group], resources: [resource], ...(name && { resourceNames: [name] }), verbs: all });
  }
  return [...rules.values()];
}
