import type { ClusterRoleBinding, RoleBinding } from '@orrery/api';
import type { UserInfo } from '../../authentication/user-info.ts';

type Binding = ClusterRoleBinding | RoleBinding;
type Subject = NonNullable<Binding['subjects']>[number];

/** A role that somebody has through a binding. */
export interface Grant {
  readonly role: Binding['roleRef'];
  /** Where the binding lies; empty for ClusterRoleBindings. */
  readonly namespace: string;
  /** Binding, role and subject, in upstream's words. */
  readonly source: string;
}

/** Finds the roles of a user without looking at every binding of the cluster. */
export class RoleGrants {
  /** By namespace, then by user or group, then by the binding's name. */
  private readonly namespaces = new Map<string, Map<string, Map<string, Grant>>>();

  add(binding: Binding): void {
    const { name, namespace = '' } = binding.metadata;
    const bySubject = this.namespaces.getOrInsertComputed(namespace, () => new Map());
    for (const subject of binding.subjects ?? []) {
      const key = subjectKey(subject, namespace);
      if (key === undefined) continue;
      const grants = bySubject.getOrInsertComputed(key, () => new Map());
      if (!grants.has(name)) grants.set(name, { role: binding.roleRef, namespace, source: sourceOf(binding, subject) });
    }
  }

  remove(binding: Binding): void {
    const { name, namespace = '' } = binding.metadata;
    const bySubject = this.namespaces.get(namespace);
    for (const subject of binding.subjects ?? []) {
      const key = subjectKey(subject, namespace) ?? '';
      const grants = bySubject?.get(key);
      grants?.delete(name);
      if (grants?.size === 0) bySubject?.delete(key);
    }
    if (bySubject?.size === 0) this.namespaces.delete(namespace);
  }

  clear(): void {
    this.namespaces.clear();
  }

  /** The roles that hold everywhere, then those of the namespace. */
  *of(user: UserInfo, namespace: string): Generator<Grant> {
    const keys = [userKey(user.name), ...user.groups.map(groupKey)];
    for (const place of namespace === '' ? [''] : ['', namespace]) {
      const bySubject = this.namespaces.get(place);
      if (bySubject === undefined) continue;
      for (const key of keys) yield* bySubject.get(key)?.values() ?? [];
    }
  }
}

/** Undefined for a kind that means nobody. */
function subjectKey({ kind, name, namespace }: Subject, bindingNamespace: string): string | undefined {
  if (kind === 'User') return userKey(name);
  if (kind === 'Group') return groupKey(name);
  const home = namespace || bindingNamespace;
  return kind === 'ServiceAccount' && home !== '' ? userKey(`system:serviceaccount:${home}:${name}`) : undefined;
}

function userKey(name: string): string {
  return `user ${name}`;
}

function groupKey(name: string): string {
  return `group ${name}`;
}

function sourceOf({ kind, metadata, roleRef }: Binding, subject: Subject): string {
  const { name, namespace = '' } = metadata;
  const binding = namespace === '' ? name : `${name}/${namespace}`;
  const home = subject.kind === 'ServiceAccount' ? `/${subject.namespace || namespace}` : '';
  const to = `${subject.kind} ${JSON.stringify(subject.name + home)}`;
  return `${kind} ${JSON.stringify(binding)} of ${roleRef.kind} ${JSON.stringify(roleRef.name)} to ${to}`;
}
