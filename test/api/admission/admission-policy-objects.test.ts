import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';
import { succeeded, TestNamespace } from '../../support/test-namespace.ts';

const group = '/apis/admissionregistration.k8s.io/v1';
const deployments = 'apps/v1/deployments';

describe('admission policies', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startCluster({ services: ['storage', 'apiserver'] });
  });
  afterAll(() => cluster.close());

  /** A policy about the deployments of a new namespace, and its binding. */
  const policyFor = async (name: string, kind: 'validating' | 'mutating', spec: object): Promise<TestNamespace> => {
    const labels = { [name]: 'true' };
    const namespace = await TestNamespace.create(cluster, name, { labels, serviceAccount: false });
    const namespaceSelector = { matchLabels: labels };
    const rule = { apiGroups: ['apps'], apiVersions: ['v1'], operations: ['CREATE', 'UPDATE'] };
    const matchConstraints = { namespaceSelector, resourceRules: [{ ...rule, resources: ['deployments'] }] };
    const policyName = `${name}-rule`;
    const policy = { metadata: { name: policyName }, spec: { matchConstraints, ...spec } };
    await succeeded(cluster.raw.post(`${group}/${kind}admissionpolicies`, policy));
    const binding = {
      metadata: { name: `${name}-binding` },
      spec: {
        policyName,
        matchResources: { namespaceSelector },
        ...(kind === 'validating' && { validationActions: ['Deny'] }),
      },
    };
    await succeeded(cluster.raw.post(`${group}/${kind}admissionpolicybindings`, binding));
    return namespace;
  };
  const mutation = (expression: string) => ({
    reinvocationPolicy: 'Never',
    mutations: [{ patchType: 'ApplyConfiguration', applyConfiguration: { expression } }],
  });
  const replicated = (name: string, replicas: number) => {
    const labels = { app: 'shop' };
    const template = { metadata: { labels }, spec: { containers: [{ name: 'app', image: 'registry.test/shop:1' }] } };
    return { metadata: { name, labels }, spec: { replicas, selector: { matchLabels: labels }, template } };
  };

  it('deny with 422 where an expression is false, and ignore resources that they do not match', async () => {
    const namespace = await policyFor('validate-deployment', 'validating', {
      validations: [
        {
          expression: 'object.spec.replicas <= 6',
          // Fails at run time (string + int), which must not lift the denial.
          messageExpression: "'too many pods: ' + object.spec.replicas",
        },
      ],
    });
    const denied = await namespace.request('POST', deployments, replicated('shop', 9));
    expect(denied).toMatchObject({ status: 422, body: { reason: 'Invalid' } });
    await namespace.create(deployments, replicated('small', 6));
    await namespace.create('apps/v1/replicasets', replicated('unmatched', 9));
  });

  it('evaluate a variable that is built on another', async () => {
    const namespace = await policyFor('variables', 'validating', {
      variables: [
        { name: 'cost', expression: 'object.spec.replicas * 20' },
        { name: 'affordable', expression: 'variables.cost < 100' },
      ],
      validations: [{ expression: 'variables.cost > 0' }, { expression: 'variables.affordable' }],
    });
    const denied = await namespace.request('POST', deployments, replicated('shop', 9));
    expect(denied).toMatchObject({ status: 422, body: { reason: 'Invalid' } });
    await namespace.create(deployments, replicated('small', 4));
    await namespace.create('apps/v1/replicasets', replicated('unmatched', 9));
  });

  it('add a map that the object lacks with an ApplyConfiguration', async () => {
    const expression = 'Object{metadata: Object.metadata{annotations: {"cost-center": "retail"}}}';
    const namespace = await policyFor('mutate-annotations', 'mutating', mutation(expression));
    const { metadata } = await namespace.create(deployments, replicated('shop', 9));
    expect(metadata.annotations).toEqual({ 'cost-center': 'retail' });
  });

  it('overwrite a value that the client set with an ApplyConfiguration', async () => {
    const expression = 'Object{spec: Object.spec{replicas: 5}}';
    const namespace = await policyFor('mutate-deployment', 'mutating', mutation(expression));
    const { spec } = await namespace.create(deployments, replicated('shop', 9));
    expect(spec.replicas).toBe(5);
  });
});
