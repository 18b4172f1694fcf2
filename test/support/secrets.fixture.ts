import { type Container, type Draft, type Pod, Role, RoleBinding, ServiceAccount } from '@orrery/api';
import type { ApiClient } from '@orrery/client';

const namespace = 'default';
const image = 'example.com/app:1';

export const createSecrets = { apiGroups: [''], resources: ['secrets'], verbs: ['create'] };

/** Creates a service account with these rules, and returns the draft of a pod that uses it. */
export async function secretCreator(
  api: ApiClient,
  name: string,
  container: Partial<Container> = {},
  rules: Role['rules'] = [createSecrets],
): Promise<Draft<Pod> & Pick<Pod, 'spec'>> {
  const metadata = { namespace, name };
  await api.create(ServiceAccount, { metadata });
  await api.create(Role, { metadata, rules });
  await api.create(RoleBinding, {
    metadata,
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name },
    subjects: [{ kind: 'ServiceAccount', namespace, name }],
  });
  return { metadata, spec: { serviceAccountName: name, containers: [{ name: 'main', image, ...container }] } };
}

/** A pod that mounts one key of a Secret. */
export function secretUser(
  name: string,
  secretName: string,
  key = 'token',
  labels: Record<string, string> = {},
): Draft<Pod> {
  return {
    metadata: { namespace, name, labels },
    spec: {
      containers: [{ name: 'main', image, volumeMounts: [{ name: 'secret', mountPath: '/secret' }] }],
      volumes: [{ name: 'secret', secret: { secretName, items: [{ key, path: key }] } }],
    },
  };
}
