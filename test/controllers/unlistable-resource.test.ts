import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { ConfigMap, CustomResourceDefinition, Deployment, Namespace } from '@orrery/api';
import { startCluster, type TestCluster } from '@orrery/testing';
import { deployment } from '../support/deployment.fixture.ts';
import { WebhookServer } from '../support/webhook-server.ts';

const definition = 'ships.example.com';
const ships = (version: string) => `/apis/example.com/${version}/namespaces/harbour/ships`;

function version(name: string, storage: boolean) {
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  return { name, served: true, storage, schema };
}

describe('a resource whose conversion webhook is dead', () => {
  let webhooks: WebhookServer;
  let cluster: TestCluster;

  beforeAll(async () => {
    webhooks = await WebhookServer.start();
    cluster = await startCluster({ time: 'real' });
    const names = { plural: 'ships', kind: 'Ship' };
    const webhook = { clientConfig: webhooks.clientConfig('/convert'), conversionReviewVersions: ['v1'] };
    const conversion = { strategy: 'Webhook', webhook };
    const versions = [version('v1', true), version('v2', false)];
    const spec = { group: 'example.com', scope: 'Namespaced', names, conversion, versions };
    const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
    await cluster.raw.post(definitions, { metadata: { name: definition }, spec });
    await cluster.waitFor(CustomResourceDefinition, { namespace: '', name: definition }, (found) =>
      Boolean(found?.status.conditions?.some(({ type, status }) => type === 'Established' && status === 'True')),
    );
    await cluster.raw.post('/api/v1/namespaces', { metadata: { name: 'harbour' } });
    const ship = { apiVersion: 'example.com/v1', kind: 'Ship', metadata: { name: 'old' } };
    expect(await cluster.raw.post(ships('v1'), ship)).toMatchObject({ status: 201 });
    // From now on the stored object has to be converted, and nobody does it.
    const moved = { spec: { versions: [version('v1', false), version('v2', true)] } };
    const contentType = 'application/merge-patch+json';
    await cluster.raw.request('PATCH', `${definitions}/${definition}`, moved, { contentType });
    expect(await cluster.raw.get(ships('v2'))).toMatchObject({ status: 500 });
  });
  afterAll(async () => {
    await cluster.close();
    await webhooks.stop();
  });

  it('stops no controller of a new leader, and loses nothing', async () => {
    await cluster.stop('controller-manager-1');
    await cluster.start('controller-manager-1');
    await cluster.api.create(Deployment, deployment('hello', 2));
    const key = { namespace: 'default', name: 'hello' };
    await cluster.waitFor(Deployment, key, (found) => found?.status.readyReplicas === 2);

    const owner = await cluster.api.create(ConfigMap, { metadata: { namespace: 'default', name: 'owner' } });
    const reference = { apiVersion: 'v1', kind: 'ConfigMap', name: 'owner', uid: owner.metadata.uid };
    const owned = { namespace: 'default', name: 'owned', ownerReferences: [reference] };
    await cluster.api.create(ConfigMap, { metadata: owned });
    await cluster.api.delete(ConfigMap, { namespace: 'default', name: 'owner' });
    await cluster.waitFor(ConfigMap, owned, (found) => found === undefined);
  });

  it('holds up the deletion of a namespace that has such objects, until the webhook answers', async () => {
    const key = { namespace: '', name: 'harbour' };
    await cluster.api.delete(Namespace, key);
    const held = await cluster.waitFor(Namespace, key, (found) =>
      Boolean(
        found?.status.conditions?.some(
          ({ type, status }) => type === 'NamespaceDeletionContentFailure' && status === 'True',
        ),
      ),
    );
    expect(held?.spec.finalizers).toEqual(['kubernetes']);
    webhooks.on('/convert', ({ review }) => {
      const { objects, desiredAPIVersion } = review.request;
      const convertedObjects = objects.map((object: object) => ({ ...object, apiVersion: desiredAPIVersion }));
      return { result: { status: 'Success' }, convertedObjects };
    });
    await cluster.waitFor(Namespace, key, (found) => found === undefined);
  });
});
