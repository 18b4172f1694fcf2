import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';
import { strategicMergePatch, TestNamespace } from '../../support/test-namespace.ts';
import { allowAll, TestDefinition } from '../extensions/test-definition.ts';
import { SampleWebhook } from './sample-webhook.ts';
import { configurations, mutableConfigMap, mutateConfigMaps, webhook } from './webhook-configuration.ts';

describe('webhooks that mutate', () => {
  let cluster: TestCluster;
  let sample: SampleWebhook;
  beforeAll(async () => {
    cluster = await startCluster({ services: ['storage', 'apiserver', 'controller-manager'], time: 'real', nodes: 0 });
    sample = await SampleWebhook.start(cluster);
  });
  afterAll(async () => {
    await cluster.close();
    await sample.stop();
  });

  const register = (name: string, ...webhooks: object[]) =>
    configurations(cluster, 'mutating').create({ metadata: { name }, webhooks });
  const scoped = (name: string, serviceAccount = false) =>
    TestNamespace.create(cluster, name, { serviceAccount, labels: { [name]: 'true' } });

  it('run in order, each on the output of the one before', async () => {
    const scope = 'chained';
    const namespace = await scoped(scope);
    await register(scope, mutateConfigMaps(sample, scope, 1), mutateConfigMaps(sample, scope, 2));
    const { data } = await namespace.create('configmaps', mutableConfigMap('order'));
    expect(data).toEqual({ ordered: 'yes', packed: 'yes', shipped: 'yes' });
  });

  it('are not called for an object that fails a matchCondition', async () => {
    const scope = 'conditional';
    const namespace = await scoped(scope);
    const matchConditions = [{ name: 'needs-delivery', expression: "object.metadata.name != 'pickup'" }];
    await register(scope, mutateConfigMaps(sample, scope, 1, { matchConditions }));
    const mutated = await namespace.create('configmaps', mutableConfigMap('another'));
    expect(mutated.data).toEqual({ ordered: 'yes', packed: 'yes' });
    const skipped = await namespace.create('configmaps', mutableConfigMap('pickup'));
    expect(skipped.data).toEqual({ ordered: 'yes' });
  });

  it('can inject an init container, which gets its default terminationMessagePolicy', async () => {
    const scope = 'injected';
    const namespace = await scoped(scope, true);
    const wanted = { operations: ['CREATE'], resources: ['pods'], path: '/inject', scope };
    await register(scope, webhook(sample, { name: 'inject.shop.test', ...wanted }));
    const { spec } = await namespace.create('pods', {
      metadata: { name: 'ledger' },
      spec: { containers: [{ name: 'app', image: 'registry.test/app:1' }] },
    });
    expect(spec.initContainers).toHaveLength(1);
    expect(spec.initContainers[0]).toMatchObject({
      name: 'migrate',
      terminationMessagePolicy: 'File',
    });
  });

  /** A definition whose objects two webhooks change, one after the other. */
  async function mutatedDefinition(scope: string, versions: readonly object[]): Promise<TestDefinition> {
    await scoped(scope);
    const name = scope;
    const group = 'shop.test';
    const definition = await TestDefinition.create(cluster, { name, group, scope: 'Namespaced', versions });
    const stage = (number: number, operations: readonly string[]) =>
      webhook(sample, {
        name: `step-${number}.shop.test`,
        operations,
        group,
        versions: versions.map((version) => (version as { name: string }).name),
        resources: [`${name}s`],
        path: '/advance-order',
        scope,
      });
    await register(scope, stage(1, ['CREATE', 'UPDATE']), stage(2, ['CREATE']));
    return definition;
  }

  const createMutable = (definition: TestDefinition, namespace: string) =>
    definition.requests('v1', namespace).create(definition.object('march', { data: { ordered: 'yes' } }));
  const both = (schema: object) => [
    { name: 'v1', served: true, storage: true, schema },
    { name: 'v2', served: true, storage: false, schema },
  ];

  it('chain their patches on a schemaless custom resource', async () => {
    const scope = 'parcel';
    const versions = [{ name: 'v1', served: true, storage: true, schema: allowAll }];
    const definition = await mutatedDefinition(scope, versions);
    const { data } = await createMutable(definition, scope);
    expect(data).toEqual({ ordered: 'yes', packed: 'yes', shipped: 'yes' });
  });

  it('leave changes that survive a new storage version and a patch through it', async () => {
    const scope = 'crate';
    const definition = await mutatedDefinition(scope, both(allowAll));
    await createMutable(definition, scope);
    const versions = both(allowAll).map((version) => ({ ...version, storage: version.name === 'v2' }));
    await definition.patch({ spec: { versions } }, strategicMergePatch.contentType);
    const patched = await cluster.raw.request(
      'PATCH',
      `${definition.requests('v2', scope).path}/march`,
      [{ op: 'add', path: '/carrier', value: 'rail' }],
      { contentType: 'application/json-patch+json' },
    );
    expect(patched.status).toBe(200);
    expect(patched.body).toMatchObject({
      apiVersion: 'shop.test/v2',
      carrier: 'rail',
      data: { ordered: 'yes', packed: 'yes', shipped: 'yes' },
    });
  });

  it('cannot add a field that the schema of a CRD lacks', async () => {
    const scope = 'letter';
    const text = { type: 'string' };
    // What the second stage adds is not in the schema.
    const properties = { data: { type: 'object', properties: { ordered: text, packed: text } } };
    const definition = await mutatedDefinition(scope, both({ openAPIV3Schema: { type: 'object', properties } }));
    const { data } = await createMutable(definition, scope);
    expect(data).toEqual({ ordered: 'yes', packed: 'yes' });
  });
});
