import {
  type ApiObject,
  DeviceClass,
  isNotFound,
  type Pod,
  quotaEvaluatorOf,
  ResourceClaim,
  type ResourceQuota,
  type ResourceType,
} from '@orrery/api/objects';
import type { ApiClient, Lister } from '@orrery/client';
import type { NamespaceContent } from './counted-usage.ts';

/** The devices of a class, and extended resources. */
const deviceNames = /\/devices$|^requests\..+\//;

/** Does the quota limit anything that ResourceClaims may use, apart from their number? */
export function limitsDevices({ spec }: ResourceQuota): boolean {
  return Object.keys(spec.hard ?? {}).some((name) => deviceNames.test(name));
}

/** A namespace's ResourceClaims with their evaluator. Listed for each count: an informer would keep the controller from starting where `resource.k8s.io` is off. */
export async function deviceClaims(
  api: ApiClient,
  namespace: string,
  pods: Lister<Pod>,
): Promise<NamespaceContent['weighed']> {
  const [classes, claims] = await Promise.all([served(api, DeviceClass), served(api, ResourceClaim, namespace)]);
  const evaluator = quotaEvaluatorOf(ResourceClaim, {
    deviceClasses: () => classes,
    pod: (_, name) => pods.get({ namespace, name }),
    claims: () => claims,
  });
  return evaluator === undefined ? [] : [{ evaluator, objects: claims }];
}

async function served<T extends ApiObject>(
  api: ApiClient,
  type: ResourceType<T>,
  namespace?: string,
): Promise<readonly T[]> {
  try {
    return (await api.list(type, { namespace })).items;
  } catch (error) {
    if (isNotFound(error)) return [];
    throw error;
  }
}
