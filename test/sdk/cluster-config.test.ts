import { expect, it } from '@jest/globals';
import { Node, Secret } from '@orrery/api/objects';
import { startCluster } from '@orrery/testing';

const apiVersion = 'apiserver.config.k8s.io/v1';

it('startCluster takes a specification, options override it, and a fork keeps it', async () => {
  const secret = btoa('0123456789abcdef');
  const cluster = await startCluster({
    nodes: 2,
    config: {
      nodes: 5,
      nodeNames: ['head'],
      without: ['scheduler'],
      kubeletConfig: { maxPods: 17 },
      authorizationConfig: {
        apiVersion,
        kind: 'AuthorizationConfiguration',
        authorizers: [{ type: 'AlwaysAllow', name: 'alwaysallow' }],
      },
      encryptionProviderConfig: {
        apiVersion,
        kind: 'EncryptionConfiguration',
        resources: [{ resources: ['secrets'], providers: [{ aescbc: { keys: [{ name: 'one', secret }] } }] }],
      },
    },
  });
  await cluster.api.create(Secret, { metadata: { namespace: 'default', name: 'kept' }, stringData: { word: 'x' } });
  const fork = await cluster.fork();
  await cluster.close();
  try {
    const nodes = await fork.waitForAll(Node, (all) => all.length === 2);
    expect(nodes.map(({ metadata, status }) => [metadata.name, status.capacity?.pods])).toEqual([
      ['head', '17'],
      ['node-2', '17'],
    ]);
    expect(fork.units).not.toContain('scheduler-1');
    expect((await fork.api.get(Secret, { namespace: 'default', name: 'kept' }))?.data).toEqual({ word: btoa('x') });
    const spec = { user: 'stranger', resourceAttributes: { verb: 'delete', resource: 'nodes' } };
    const review = await fork.raw.post('/apis/authorization.k8s.io/v1/subjectaccessreviews', { spec });
    expect(review.body).toMatchObject({ status: { allowed: true } });
    expect((await fork.raw.get('/metrics')).text).toMatch(/transformer_prefix="k8s:enc:aescbc/);
  } finally {
    await fork.close();
  }
});

it.each([
  [{ nodez: 2 }, 'startCluster: config: unknown field "nodez"; did you mean "nodes"'],
  [{ containers: 'runc' }, "startCluster: config: containers: a test cluster's pods are simulated"],
  ['absent.yaml', 'absent.yaml cannot be read'],
])('startCluster rejects the config %j', async (config, message) => {
  await expect(startCluster({ config: config as never })).rejects.toThrow(message);
});
