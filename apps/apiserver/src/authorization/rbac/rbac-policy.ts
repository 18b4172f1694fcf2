import {
  type ApiObject,
  type ClusterRole,
  type ClusterRoleBinding,
  notFound,
  type ResourceInfo,
  type ResourceTable,
  type RoleBinding,
  storageKey,
} from '@orrery/api';
import type { UserInfo } from '../../authentication/user-info.ts';
import type { ObjectCache } from '../../cache/object-cache.ts';
import type { CacheEvent, CacheListener } from '../../cache/resource-cache.ts';
import type { PolicyRule } from './policy-rule.ts';
import { RoleGrants } from './role-grants.ts';

/** A rule that somebody has, or why a binding gives none. */
export type GrantedRule =
  | { readonly rule: PolicyRule; readonly role: RoleRef; readonly source: string }
  | { readonly rule: undefined; readonly problem: string };

type Binding = ClusterRoleBinding | RoleBinding;
type RoleRef = Binding['roleRef'];

export const rbacGroup = 'rbac.authorization.k8s.io';

/** Who has which rules, as Roles, ClusterRoles and their bindings in the cache say. */
export class RbacPolicy implements CacheListener {
  private readonly grants = new RoleGrants();
  /** False before the first use, and when the cache has started over. */
  private isComplete = false;
  private isFollowing = false;

  constructor(
    private readonly table: ResourceTable,
    private readonly cache: ObjectCache,
  ) {}

  start(): void {
    this.isFollowing = true;
    this.isComplete = false;
    for (const info of this.bindingRows()) this.cache.of(info).listen(this);
  }

  stop(): void {
    this.isFollowing = false;
    for (const info of this.bindingRows()) this.cache.of(info).unlisten(this);
  }

  onEvent({ type, current, previous }: CacheEvent): void {
    if (!this.isComplete) return;
    if (previous !== undefined) this.grants.remove(bindingOf(previous.object));
    if (type !== 'DELETED') this.grants.add(bindingOf(current.object));
  }

  onReset(): void {
    this.isComplete = false;
  }

  /** The rules that hold for the user in the namespace; `''` asks for those that hold everywhere. */
  *rulesOf(user: UserInfo, namespace: string): Generator<GrantedRule> {
    if (!this.isComplete) this.readBindings();
    for (const { role, namespace: home, source } of this.grants.of(user, namespace)) {
      const rules = this.rulesOfRole(role, home);
      if (typeof rules === 'string') yield { rule: undefined, problem: rules };
      else for (const rule of rules) yield { rule, role, source };
    }
  }

  /** The rules that a binding in `namespace` would give, or why there are none. */
  rulesOfRole({ kind, name }: RoleRef, namespace: string): readonly PolicyRule[] | string {
    if (kind !== 'Role' && kind !== 'ClusterRole') return `unsupported role reference kind: ${JSON.stringify(kind)}`;
    const info = this.row(kind === 'Role' ? 'roles' : 'clusterroles');
    const role = this.cache.of(info).get(storageKey(info, kind === 'Role' ? namespace : '', name));
    if (role === undefined) return notFound({ group: rbacGroup, resource: kind.toLowerCase() }, name).message;
    return (role.object as unknown as ClusterRole).rules ?? [];
  }

  private readBindings(): void {
    this.grants.clear();
    for (const info of this.bindingRows()) {
      for (const binding of this.cache.list<Binding>(info)) this.grants.add(binding);
    }
    this.isComplete = this.isFollowing;
  }

  private bindingRows(): ResourceInfo[] {
    return [this.row('clusterrolebindings'), this.row('rolebindings')];
  }

  private row(resource: string): ResourceInfo {
    return this.table.mustFind({ group: rbacGroup, version: 'v1', resource });
  }
}

function bindingOf(object: ApiObject): Binding {
  return object as unknown as Binding;
}
