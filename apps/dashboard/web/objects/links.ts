import type { ObjectRef } from '@orrery/history';
import type { Kind, ObjectAddress } from '../../src/objects/protocol.ts';
import { href, type Query } from '../navigation/index.ts';

export function listHref(kind: string, query?: Query): string {
  return href(['objects', kind], query);
}

export function addressHref({ kind, namespace, name }: ObjectAddress, query?: Query): string {
  return href(['objects', kind, namespace || '-', name], query);
}

export function addressOf({ group, resource, namespace, name }: ObjectRef): ObjectAddress {
  return { kind: group === '' ? resource : `${resource}.${group}`, namespace, name };
}

/** `NetworkPolicies`: the resource's plural with the kind's capitals. */
export function pluralOf({ kind, resource }: Pick<Kind, 'kind' | 'resource'>): string {
  return Array.from(resource, (letter, index) => (kind[index]?.toLowerCase() === letter ? kind[index] : letter)).join(
    '',
  );
}
