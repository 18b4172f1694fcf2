import {
  CustomResourceDefinition,
  Event,
  type GroupVersionResource,
  Lease,
  ResourceTable,
  Secret,
} from '@orrery/api/objects';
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

/** With a name, a right is for that one object. */
type NarrowRight = Right & { readonly name?: string };

/** What the operator may do in all namespaces. */
export function clusterRules(operator: Operator): Rule[] {
  return rulesOf([
    ...operator.reconcilers.flatMap(rightsOf),
    ...operator.admissions.flatMap(({ rights = [] }) => rights),
    ...configurationsOf(operator).map(({ type }) => ({ ...may('patch', type), name: operator.name })),
    ...convertedKinds(operator).map((name) => ({ ...may('patch', CustomResourceDefinition), name })),
  ]);
}

/** What it may do in its own namespace: lead, and keep the certificate of its webhooks. */
export function homeRules(operator: Operator): Rule[] {
  // RBAC cannot limit a creation to one name.
  const lease = [may('create', Lease), { ...may(['get', 'update'], Lease), name: operator.name }];
  const secret = { ...may(['get', 'update'], Secret), name: certificateSecretName(operator) };
  return rulesOf([
    ...(operator.reconcilers.length > 0 ? lease : []),
    ...(operator.webhooks.length > 0 ? [secret] : []),
  ]);
}

/** What it may do as a service on the bus, whose rules know neither names nor namespaces. */
export function serviceRules(operator: Operator): Rule[] {
  const { reconcilers, kinds, admissions } = operator;
  const admits = [
    ...admissions.flatMap(({ rights = [] }) => rights),
    ...configurationsOf(operator).map(({ type }) => may(['create', 'patch'], type)),
  ];
  const defines = kinds.length > 0 ? [may(['create', 'patch'], CustomResourceDefinition)] : [];
  return rulesOf([...reconcilers.flatMap(rightsOf), may(['get', 'create', 'update'], Lease), ...defines, ...admits]);
}

function rightsOf({ settings, syncs, finalizes }: DeclaredReconciler): Right[] {
  const { for: own, owns, prune, rights: more = [] } = settings;
  const rights = followedTypes(settings).map((type) => may(['list', 'watch'], type));
  // `sync` has `setStatus`, also for a custom resource whose CRD comes from elsewhere.
  if (isDefinedKind(own) || (syncs && isCustom(own))) rights.push(may('update', own, 'status'));
  // Clusters that enforce owner references, as OpenShift does, ask for it before `blockOwnerDeletion` is set.
  if (own !== undefined && owns.length > 0) rights.push(may('update', own, 'finalizers'));
  if (own !== undefined && finalizes) rights.push(may('patch', own));
  for (const type of owns) {
    rights.push(may(['create', 'patch'], type));
    if (!syncs) rights.push(may(['update', 'delete'], type));
    else if (prune) rights.push(may('delete', type));
  }
  if (syncs) rights.push(may(['create', 'patch'], Event));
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
