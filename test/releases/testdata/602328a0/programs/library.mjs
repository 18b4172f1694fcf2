import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { ConfigMap, Deployment, Pod } from 'orrery/api';
import { defineKind, defineOperator, done, field, Reconciler } from 'orrery/controller';
import { operatorService } from 'orrery/nest';
import { startCluster } from 'orrery/testing';

const key = { namespace: 'default', name: 'ferry' };
const labels = { app: 'ferry' };
const template = { metadata: { labels }, spec: { containers: [{ name: 'main', image: 'ferry:1' }] } };
const ferry = { metadata: key, spec: { replicas: 2, selector: { matchLabels: labels }, template } };

const Buoy = defineKind({
  group: 'example.org',
  kind: 'Buoy',
  spec: { lights: field.array(field.string()) },
  status: { first: field.string() },
});
class BuoyReconciler {
  sync({ spec }, { setStatus }) {
    setStatus({ first: spec.lights[0] });
  }
}
Reconciler({ for: Buoy })(BuoyReconciler);
const service = operatorService(defineOperator({ name: 'buoys', reconcilers: [BuoyReconciler] }), {});

const cluster = await startCluster({ nodes: 2, seed: 7, moreServices: [service] });
after(() => cluster.close());

test('a Deployment rolls out under a fault', async () => {
  const lag = await cluster.chaos.inject({ kind: 'watch-lag', service: 'kubelet', delay: '2s', duration: '10s' });
  await cluster.api.create(Deployment, ferry);
  await cluster.waitFor(Deployment, key, (deployment) => deployment?.status.readyReplicas === 2);
  const [round] = await lag.over();
  assert.equal(round.targets.length, 2);
  assert.match(await cluster.metrics('scheduler-1'), /^scheduler_schedule_attempts_total/m);
});

test('an operator runs as a service', async () => {
  await Buoy.client(cluster.api).create('ferry', { lights: ['red', 'green'] });
  await cluster.waitFor(Buoy, key, (buoy) => buoy?.status?.first === 'red');
});

test('the condition of waitFor changes its object', async () => {
  await cluster.waitFor(Deployment, key, ({ status }) => status.conditions.reverse().length === 2);
});

test('the condition of waitForAll changes its objects', async () => {
  await cluster.waitForAll(
    Pod,
    (pods) => pods.length === 2 && pods.reverse().every((pod) => delete pod.metadata.managedFields),
  );
});

test("a reconciler changes a lister's object, and updates it", async () => {
  class Stamp {
    constructor(informers) {
      this.maps = informers.for(ConfigMap).lister;
    }
    async reconcile(key, { api }) {
      const map = this.maps.get(key);
      if (map?.data?.ticket !== 'new') return done();
      map.data.ticket = 'stamped';
      await api.update(ConfigMap, map);
      return done();
    }
  }
  Reconciler({ for: ConfigMap })(Stamp);
  await cluster.run((informers) => new Stamp(informers));
  await cluster.api.create(ConfigMap, { metadata: key, data: { ticket: 'new' } });
  await cluster.waitFor(ConfigMap, key, (map) => map?.data.ticket === 'stamped');
});
