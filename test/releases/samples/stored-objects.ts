import type { Session } from '../session.ts';

interface StoredObject {
  readonly metadata: { readonly name: string; readonly namespace?: string; readonly uid: string };
}

export const core = '/api/v1/namespaces/harbor';
export const deployments = '/apis/apps/v1/namespaces/harbor/deployments';
/** They expire, or are computed for each request. */
const transient = ['events', 'leases', 'componentstatuses'];

/** Every object by its path: the uid, and in the sample's namespace all but what a restarted cluster reports anew. */
export async function storedObjects(session: Session): Promise<Record<string, object>> {
  const { groups } = await session.get<{ groups: { name: string; preferredVersion: { groupVersion: string } }[] }>(
    '/apis',
  );
  const prefixes = groups
    .filter(({ name }) => !['metrics.k8s.io', 'control.orrery.dev'].includes(name))
    .map(({ preferredVersion }) => `/apis/${preferredVersion.groupVersion}`);
  const found: Record<string, object> = {};
  for (const prefix of ['/api/v1', ...prefixes]) {
    const { resources } = await session.get<{ resources: { name: string; verbs: string[] }[] }>(prefix);
    for (const { name: resource, verbs } of resources) {
      if (!verbs.includes('list') || transient.includes(resource)) continue;
      for (const object of (await session.get<{ items: StoredObject[] }>(`${prefix}/${resource}`)).items) {
        const { name, namespace, uid } = object.metadata;
        // The launcher's pods for its own services belong to one run.
        if (resource === 'pods' && namespace === 'kube-system') continue;
        const path = `${prefix}${namespace ? `/namespaces/${namespace}` : ''}/${resource}/${name}`;
        const isStable = namespace === 'harbor' && !resource.startsWith('endpoint') && name !== 'kube-root-ca.crt';
        found[path] = isStable ? lasting(await session.get(path)) : { metadata: { uid } };
      }
    }
  }
  return found;
}

function lasting(object: StoredObject): object {
  return {
    ...object,
    status: undefined,
    metadata: { ...object.metadata, resourceVersion: undefined, managedFields: undefined },
  };
}
