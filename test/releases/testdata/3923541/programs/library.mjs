import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { ConfigMap, Deployment, Node } from '@orrery/api';
import { controllerReference } from '@orrery/client';
import { ControllerRuntime, done, Reconciler } from '@orrery/controller';
import { startCluster } from '@orrery/testing';

const key = { namespace: 'default', name: 'ferry' };
const labels = { app: 'ferry' };
const template = { metadata: { labels }, spec: { containers: [{ name: 'main', image: 'ferry:1' }] } };
const ferry = { metadata: key, spec: { replicas: 2, selector: { matchLabels: labels }, template } };

const cluster = await startCluster({ nodes: 2, seed: 7, settings: { apiserver: { serviceCidr: '10.96.0.0/27' } } });
after(() => cluster.close());

test('a Deployment rolls out', async () => {
  await cluster.api.create(Deployment, ferry);
  await cluster.waitFor(Deployment, key, (deployment) => deployment?.status.readyReplicas === 2);
  assert.equal((await cluster.raw.get('/api/v1/namespaces/default/pods')).body.items.length, 2);
  assert.ok((await cluster.history()).length > 0);
});

test('a reconciler runs in a ControllerRuntime', async () => {
  class Timetable {
    constructor(informers) {
      this.deployments = informers.for(Deployment).lister;
      this.configMaps = informers.for(ConfigMap).lister;
    }
    async reconcile(key, { api }) {
      const owner = this.deployments.get(key);
      if (owner === undefined || this.configMaps.get(key)) return done();
      const metadata = { ...key, ownerReferences: [controllerReference(owner)] };
      await api.create(ConfigMap, { metadata, data: { boats: String(owner.spec.replicas) } });
      return done();
    }
  }
  Reconciler({ for: Deployment, owns: [ConfigMap] })(Timetable);
  const { api, bus, subjects, host } = await cluster.connect('mine');
  const runtime = new ControllerRuntime({ api, bus, subjects, host });
  runtime.register(new Timetable(runtime.informers));
  await cluster.settle(runtime.start());
  await cluster.waitFor(ConfigMap, key, (map) => map?.data.boats === '2');
  await cluster.settle(runtime.stop());
});

test('a node whose kubelet crashed is lost, and comes back', async () => {
  const readiness = (node) => node.status.conditions.find(({ type }) => type === 'Ready').status;
  assert.ok(cluster.units.includes('kubelet-node-2'));
  await cluster.crash('kubelet-node-2');
  await cluster.time.advance('70s');
  assert.equal(readiness(await cluster.api.get(Node, { namespace: '', name: 'node-2' })), 'Unknown');
  await cluster.start('kubelet-node-2');
  await cluster.waitFor(Node, { namespace: '', name: 'node-2' }, (node) => readiness(node) === 'True');
});
