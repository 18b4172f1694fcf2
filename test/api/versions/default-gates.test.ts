import { request } from 'node:https';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { HttpsCluster } from '../../support/https-cluster.ts';

const rbac = 'rbac.authorization.k8s.io';

describe.each(['1.35', '1.36', '1.38'])('with the version %s', (version) => {
  let https: HttpsCluster;
  let token: string;
  const isNew = version !== '1.35';
  const get = (path: string, headers: Record<string, string>) =>
    new Promise<{ status?: number; type?: string; text: string }>((resolve, reject) => {
      const options = {
        ca: https.certificates.authority.certificate,
        agent: false,
        headers: { authorization: `Bearer ${token}`, ...headers },
      };
      request(`https://127.0.0.1:${https.cluster.apiPort}${path}`, options, async (response) =>
        resolve({ status: response.statusCode, type: response.headers['content-type'], text: await text(response) }),
      )
        .on('error', reject)
        .end();
    });

  beforeAll(async () => {
    https = await HttpsCluster.start({ version });
    const grant = (name: string, user: string, rules: object[]) => [
      { apiVersion: `${rbac}/v1`, kind: 'ClusterRole', metadata: { name }, rules },
      {
        apiVersion: `${rbac}/v1`,
        kind: 'ClusterRoleBinding',
        metadata: { name },
        roleRef: { apiGroup: rbac, kind: 'ClusterRole', name },
        subjects: [{ kind: 'User', name: user }],
      },
    ];
    await https.cluster.apply([
      { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'default' } },
      ...grant('reader', 'reader', [{ apiGroups: [''], resources: ['*'], verbs: ['list'] }]),
      ...grant('proxy', 'system:serviceaccount:default:default', [
        { apiGroups: ['authentication.k8s.io'], resources: ['users', 'groups'], verbs: ['impersonate:user-info'] },
        {
          apiGroups: ['authentication.k8s.io'],
          resources: ['nodes'],
          resourceNames: ['a'],
          verbs: ['impersonate:arbitrary-node'],
        },
        {
          apiGroups: [''],
          resources: ['services'],
          verbs: ['impersonate-on:user-info:list', 'impersonate-on:arbitrary-node:list'],
        },
        { nonResourceURLs: ['/statusz', '/flagz'], verbs: ['get'] },
      ]),
    ]);
    token = (await https.cluster.raw.post('/api/v1/namespaces/default/serviceaccounts/default/token', { spec: {} }))
      .body.status.token;
  });
  afterAll(() => https.stop());

  it.each([
    ['reader', '', 'services', true],
    ['reader', '', 'secrets', false],
    ['stranger', '', 'services', false],
    ['reader', 'system:masters', 'services', false],
    ['system:node:a', '', 'services', true],
    ['system:node:b', '', 'services', false],
    ['system:node:b', 'system:nodes', 'services', false],
    ['system:serviceaccount:kube-system:endpoint-controller', '', 'services', false],
  ])('constrained impersonation as %s %s lists %s: %s', async (user, group, resource, isAllowed) => {
    const { status } = await get(`/api/v1/${resource}`, {
      'impersonate-user': user,
      ...(group && { 'impersonate-group': group }),
    });
    expect(status).toBe(isAllowed && isNew ? 200 : 403);
  });

  it.each([
    ['/statusz', 'application/json;g=config.k8s.io;v=v1beta1;as=Statusz', `"emulationVersion":"${version}"`],
    ['/flagz', 'application/json, */*', 'service-node-port-range: 30000-32767'],
  ])('%s is served from 1.36', async (path, accept, expected) => {
    expect(await get(path, { accept })).toMatchObject(
      isNew ? { status: 200, text: expect.stringContaining(expected) } : { status: 404 },
    );
  });

  it('OpenAPI v3 comes as protobuf', async () => {
    const type = 'application/com.github.proto-openapi.spec.v3.v1.0+protobuf';
    const answer = await get('/openapi/v3/apis/coordination.k8s.io/v1', { accept: type });
    expect([answer.type, answer.text.slice(0, 7)]).toEqual([type, '\n\u00053.0.0']);
  });

  it('a field without effect gets a warning, and a source range must be a network', async () => {
    const { raw } = https.cluster;
    const metadata = { name: 'a' };
    const podPreemptionPolicy = version === '1.38' ? { disableResizePreemption: ['example.com/a'] } : undefined;
    const node = await raw.post('/api/v1/nodes', { metadata, spec: { podPreemptionPolicy } });
    expect([node.status, node.warnings.join()]).toEqual([
      201,
      expect.stringMatching(version === '1.38' ? /podPreemptionPolicy is stored, but has no effect/ : /^$/),
    ]);
    const spec = { type: 'LoadBalancer', ports: [{ port: 1 }], loadBalancerSourceRanges: ['198.51.100.9/24'] };
    const service = await raw.post('/api/v1/namespaces/default/services', { metadata, spec });
    expect(service.status).toBe(isNew ? 422 : 201);
  });
});
