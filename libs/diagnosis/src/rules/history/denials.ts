import { ClusterRole, ClusterRoleBinding, qualifiedResource, Role, RoleBinding } from '@orrery/api/objects';
import type { RejectedRequest } from '@orrery/history';
import type { Statement } from '../../model/diagnosis.ts';
import type { ClusterView } from '../../view/cluster-view.ts';

const accountUser = /^system:serviceaccount:([^:]+):([^:]+)$/;

/** By ServiceAccount, as `namespace/name`: its denied requests that no role has allowed since, oldest first. For `view.memo`. */
export function denialsByAccount(view: ClusterView): Map<string, RejectedRequest[]> {
  const denials = (view.observations.rejections ?? []).filter(
    (one) => one.stage === 'authorization' && accountUser.test(one.user) && !mayBeAllowed(view, one),
  );
  return Map.groupBy(denials, ({ user }) => user.replace(accountUser, '$1/$2'));
}

export function denialStatement(denial: RejectedRequest): Statement {
  const [, namespace = '', name = ''] = accountUser.exec(denial.user) ?? [];
  const resource = [qualifiedResource(denial), denial.subresource].filter(Boolean).join('/');
  const scope = denial.namespace === '' ? 'at the cluster scope' : `in the namespace ${denial.namespace}`;
  const text = `has no RBAC permission to ${denial.verb} ${resource} ${scope}`;
  return { object: { group: '', kind: 'ServiceAccount', namespace, name }, reason: 'Forbidden', text };
}

/** Errs towards `true` where roles cannot be read, or name the objects of a collection. */
function mayBeAllowed(view: ClusterView, denial: RejectedRequest): boolean {
  const { user, namespace, verb, group, resource, subresource, name } = denial;
  if (!view.isListed(ClusterRoleBinding) || !view.isListed(ClusterRole)) return true;
  const names = [
    user,
    'system:authenticated',
    'system:serviceaccounts',
    user.replace(accountUser, 'system:serviceaccounts:$1'),
  ];
  const resources = subresource === '' ? [resource] : [`${resource}/${subresource}`, `*/${subresource}`];
  const covers = (list: readonly string[] | undefined, ...wanted: string[]) =>
    list?.some((one) => one === '*' || wanted.includes(one));
  return [...view.list(ClusterRoleBinding), ...(namespace === '' ? [] : view.list(RoleBinding, namespace))]
    .filter(({ subjects }) =>
      subjects?.some((one) =>
        names.includes(
          one.kind === 'ServiceAccount' ? `system:serviceaccount:${one.namespace || namespace}:${one.name}` : one.name,
        ),
      ),
    )
    .flatMap(
      ({ roleRef }) =>
        (roleRef.kind === 'Role' ? view.get(Role, namespace, roleRef.name) : view.get(ClusterRole, '', roleRef.name))
          ?.rules ?? [],
    )
    .some(
      (rule) =>
        covers(rule.verbs, verb) &&
        covers(rule.apiGroups, group) &&
        covers(rule.resources, ...resources) &&
        (!rule.resourceNames?.length || name === '' || rule.resourceNames.includes(name)),
    );
}
