import { startCluster, type TestCluster, type TestClusterOptions } from '@orrery/testing';

/** Storage and an API server; of the default version without `version`. */
export function startApiServer(version: string | undefined, options: TestClusterOptions = {}): Promise<TestCluster> {
  return startCluster({ version, services: ['storage', 'apiserver'], nodes: 0, ...options });
}

export const allApis = { settings: { apiserver: { runtimeConfig: ['api/all=true'] } } };
export const asTable = { accept: 'application/json;as=Table;g=meta.k8s.io;v=v1' };

/** Gives a user the RBAC permissions of `rule` in all namespaces. */
export async function grant({ raw }: TestCluster, user: string, rule: object): Promise<void> {
  const rbac = '/apis/rbac.authorization.k8s.io/v1';
  const role = await raw.post(`${rbac}/clusterroles`, { metadata: { generateName: 'granted-' }, rules: [rule] });
  const { name } = role.body.metadata;
  const subjects = [{ kind: 'User', name: user }];
  await raw.post(`${rbac}/clusterrolebindings`, {
    metadata: { name },
    roleRef: { kind: 'ClusterRole', name },
    subjects,
  });
  // A read waits for the cache, which the authorizer uses.
  await raw.get(`${rbac}/clusterrolebindings/${name}`);
}
