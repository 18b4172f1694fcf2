import type { ObjectRef } from '@orrery/history';
import { href, type Query } from './route.ts';

/** `/objects/deployments.apps/default/web`; the namespace of a cluster-scoped object is `-`. */
export function objectHref(ref: ObjectRef, query?: Query): string {
  return href(['objects', ...segmentsOf(ref)], query);
}

/** `/why/deployments.apps/default/web?field=spec.replicas`. */
export function whyHref(ref: ObjectRef, query?: Query): string {
  return href(['why', ...segmentsOf(ref)], query);
}

/** The reverse, for the segments after the view's. */
export function refOfPath([type, namespace, name]: readonly string[]): ObjectRef | undefined {
  if (!type || !namespace || !name) return undefined;
  const [resource = '', ...group] = type.split('.');
  return { group: group.join('.'), resource, namespace: namespace === '-' ? '' : namespace, name };
}

function segmentsOf({ group, resource, namespace, name }: ObjectRef): string[] {
  return [group === '' ? resource : `${resource}.${group}`, namespace || '-', name];
}
