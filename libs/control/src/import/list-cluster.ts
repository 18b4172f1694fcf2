import {
  type ApiObject,
  apiVersionOf,
  codeOf,
  qualifiedResource,
  ResourceTable,
  resourceType,
} from '@orrery/api/objects';
import type { DynamicClient, ServedResource } from '@orrery/client';
import type { SourceObject } from './imported-object.ts';
import { isKindLeftOut } from './left-out.ts';

const pageSize = 500;

/**
 * Reads a running cluster with discovery and list requests only. `skipped` has the resources that the user may not list, and those of aggregated
 * APIs.
 */
export async function listCluster(
  api: DynamicClient,
  onList?: (resource: string) => void,
): Promise<{ sources: SourceObject[]; skipped: string[] }> {
  const { resources } = await api.discover();
  const wanted = resources.filter(({ group, kind, verbs }) => verbs.includes('list') && !isKindLeftOut(group, kind));
  const isBuiltIn = ({ group, version, resource }: ServedResource) =>
    ResourceTable.ofAnyVersion().find(group, version, resource) !== undefined;
  const lists: SourceObject[][] = [];
  const skipped: string[] = [];
  const definitions = new Set<string>();
  // Pods first: an owner that is created meanwhile is then listed after its pods.
  const rank = (one: ServedResource) => (one.resource === 'pods' ? 0 : isBuiltIn(one) ? 1 : 2);
  for (const served of wanted.toSorted((one, other) => rank(one) - rank(other))) {
    const origin = qualifiedResource(served);
    onList?.(origin);
    const objects = isBuiltIn(served) || definitions.has(origin) ? await listAll(api, served) : undefined;
    if (objects === undefined) skipped.push(origin);
    if (served.resource === 'customresourcedefinitions')
      for (const { metadata } of objects ?? []) definitions.add(metadata.name);
    const type = { apiVersion: apiVersionOf(served), kind: served.kind };
    lists.push((objects ?? []).map((object) => ({ object: { ...object, ...type }, origin })));
  }
  return { sources: lists.flat(), skipped };
}

/** `undefined` where it is forbidden. */
async function listAll(api: DynamicClient, served: ServedResource): Promise<ApiObject[] | undefined> {
  const type = resourceType<ApiObject>(served.group, served.version, served.resource);
  const objects: ApiObject[] = [];
  try {
    let next: string | undefined;
    do {
      const { items, metadata } = await api.list(type, { limit: pageSize, ...(next && { continue: next }) });
      objects.push(...items);
      next = metadata.continue;
    } while (next);
    return objects;
  } catch (error) {
    if (codeOf(error) === 403) return undefined;
    throw error;
  }
}
