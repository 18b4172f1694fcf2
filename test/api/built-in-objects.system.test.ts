import { afterEach, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';

const paths = [
  '/apis/rbac.authorization.k8s.io/v1/clusterroles',
  '/apis/rbac.authorization.k8s.io/v1/clusterrolebindings',
  '/apis/rbac.authorization.k8s.io/v1/namespaces/kube-system/roles',
  '/apis/rbac.authorization.k8s.io/v1/namespaces/kube-system/rolebindings',
  '/apis/rbac.authorization.k8s.io/v1/namespaces/kube-public/roles',
  '/apis/rbac.authorization.k8s.io/v1/namespaces/kube-public/rolebindings',
  '/apis/flowcontrol.apiserver.k8s.io/v1/flowschemas',
  '/apis/flowcontrol.apiserver.k8s.io/v1/prioritylevelconfigurations',
  '/apis/apiregistration.k8s.io/v1/apiservices',
  '/apis/apiextensions.k8s.io/v1/customresourcedefinitions',
];
const admission = '/apis/admissionregistration.k8s.io/v1';

let cluster: TestCluster;
afterEach(() => cluster.close());

/** Without what differs between two creations. */
async function builtInObjects(): Promise<string[]> {
  await cluster.time.advance('2s');
  const lists = await Promise.all(paths.map((path) => cluster.raw.get(path)));
  const differing = ['uid', 'resourceVersion', 'creationTimestamp', 'time', 'lastTransitionTime'];
  return lists.flatMap(({ body }) =>
    body.items.map((item: object) => JSON.stringify(item, (key, value) => (differing.includes(key) ? key : value))),
  );
}

it.each(['1.33', '1.38'] as const)(
  'the built-in objects of %s are those that admission and validation let through, once a policy sees them',
  async (version) => {
    const settings = { apiserver: { installsPodRules: true } };
    cluster = await startCluster({ version, services: ['storage', 'apiserver'], settings });
    const prepared = await builtInObjects();

    const metadata = { name: 'no-probes' };
    const resourceRules = [
      { operations: ['CREATE'], apiGroups: ['*'], apiVersions: ['*'], resources: ['flowschemas'] },
    ];
    const validations = [{ expression: 'object.metadata.name != "probes"' }];
    await cluster.raw.post(`${admission}/validatingadmissionpolicies`, {
      metadata,
      spec: { matchConstraints: { resourceRules }, validations },
    });
    for (const path of paths) expect((await cluster.raw.request('DELETE', path)).status).toBe(200);
    await cluster.time.advance('1s');
    await cluster.stop('apiserver-1');
    await cluster.start('apiserver-1');
    expect(await builtInObjects()).toEqual(prepared);

    await cluster.raw.post(`${admission}/validatingadmissionpolicybindings`, {
      metadata,
      spec: { policyName: metadata.name, validationActions: ['Deny'] },
    });
    const probes = '/apis/flowcontrol.apiserver.k8s.io/v1/flowschemas/probes';
    await cluster.raw.request('DELETE', probes);
    await cluster.time.advance('20s');
    expect((await cluster.raw.get(probes)).status).toBe(404);
  },
);

it('each cluster of a process has its own start time in the managed fields', async () => {
  const services = ['storage', 'apiserver'] as const;
  await (await startCluster({ services })).close();
  cluster = await startCluster({ services, startTime: '2031-02-03T04:05:06Z' });
  const { metadata } = (await cluster.raw.get(`${paths[0]}/cluster-admin`)).body;
  expect(metadata.managedFields).toMatchObject([{ manager: 'kube-apiserver', time: '2031-02-03T04:05:06Z' }]);
});
