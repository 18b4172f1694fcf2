import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { after, test } from 'node:test';
import { ConfigMap, Deployment, Job, Pod, Secret } from 'orrery/api';
import { defineKind, field, Reconciler } from 'orrery/controller';
import { ReconcilerBugError, startCluster, testReconciler } from 'orrery/testing';

const keyOf = (name) => ({ namespace: 'default', name });
const containerOf = (image, fields) => ({ name: 'main', image, ...fields });
const deploymentOf = (name, fields) => ({
  metadata: keyOf(name),
  spec: {
    selector: { matchLabels: { app: name } },
    template: { metadata: { labels: { app: name } }, spec: { containers: [containerOf(name, fields)] } },
  },
});

const cluster = await startCluster({ addOns: true, runStrict: true });
after(() => cluster.close());

test('a problem has its root cause in the list, in why, and in a failed wait', async () => {
  const key = keyOf('ferry');
  await cluster.api.create(Deployment, deploymentOf('ferry', { envFrom: [{ secretRef: { name: 'tickets' } }] }));
  const cause = /Secret tickets does not exist/;
  await assert.rejects(
    cluster.waitFor(Deployment, key, (ferry) => ferry.status.readyReplicas === 1, { timeout: '20s' }),
    cause,
  );
  const { problems, text } = await cluster.problems({ namespace: 'default' });
  assert.match(text, cause);
  assert.equal(problems.length, 1);
  assert.equal(problems[0].counts.Pod, 1);
  const { diagnosis } = await cluster.why(Deployment, key);
  assert.equal(diagnosis.health, 'problem');
  assert.match(diagnosis.sentence, cause);
  await cluster.api.delete(Deployment, key);
});

test('a rule keeps a container waiting', async () => {
  await cluster.simulate({ match: { image: 'raft' }, waiting: { reason: 'CreateContainerError', message: 'aground' } });
  await cluster.api.create(Pod, { metadata: keyOf('raft'), spec: { containers: [containerOf('raft')] } });
  await cluster.waitFor(Pod, keyOf('raft'), (pod) => pod.status.containerStatuses?.[0].state.waiting?.message === 'aground');
  await cluster.api.delete(Pod, keyOf('raft'));
});

test('a Job that did not run fails, unless a rule allows that', async () => {
  await cluster.simulate({ match: { image: 'dredger' }, allowSimulated: true });
  for (const name of ['survey', 'dredger']) {
    const template = { spec: { restartPolicy: 'Never', containers: [containerOf(name)] } };
    await cluster.api.create(Job, { metadata: keyOf(name), spec: { backoffLimit: 0, template } });
  }
  await cluster.waitFor(Job, keyOf('survey'), (job) => job.status.failed === 1);
  await cluster.waitFor(Job, keyOf('dredger'), (job) => job.status.succeeded === 1);
});

test('an HPA scales by the usage of a rule', async () => {
  await cluster.simulate({ match: { image: 'tug' }, usage: { cpu: '500m' } });
  await cluster.api.create(Deployment, deploymentOf('tug', { resources: { requests: { cpu: '100m' } } }));
  await cluster.apply({
    apiVersion: 'autoscaling/v2',
    kind: 'HorizontalPodAutoscaler',
    metadata: keyOf('tug'),
    spec: { maxReplicas: 2, scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'tug' } },
  });
  await cluster.waitFor(Deployment, keyOf('tug'), (tug) => tug.spec.replicas === 2);
});

test('a fault with a count and a verb strikes once, and is an operation of the history', async () => {
  const fault = await cluster.chaos.inject({
    kind: 'error',
    user: 'system:admin',
    resource: 'cm',
    verb: 'create',
    count: 1,
    duration: '10s',
  });
  await cluster.api.list(ConfigMap);
  await assert.rejects(cluster.api.create(ConfigMap, { metadata: keyOf('log') }), ({ status }) => status.code === 500);
  await cluster.api.create(ConfigMap, { metadata: keyOf('log') });
  const [round] = await fault.end();
  assert.equal(round.strikes, 1);
  const operations = await (await cluster.recording()).operations();
  assert.equal(operations.find(({ kind }) => kind === 'fault').strikes, 1);
});

test('a fault that never strikes warns, and an unknown instance is an error', async () => {
  const fault = await cluster.chaos.inject({ kind: 'lost-response', user: 'nobody', duration: '1s' });
  await fault.over();
  assert.equal(fault.warnings.length, 1);
  await assert.rejects(cluster.crash('kubelet'), /kubelet-node-1/);
});

test('a real-time cluster runs a local binary, and issues a Certificate', async (t) => {
  const real = await startCluster({
    time: 'real',
    run: { horn: ['/bin/sh', '-c', 'echo "$SIGNAL"'] },
    runEnv: { SIGNAL: 'two blasts' },
    runMode: 'plain',
  });
  t.after(() => real[Symbol.asyncDispose]());
  const patience = { timeout: '1m' };
  const spec = { restartPolicy: 'Never', containers: [containerOf('horn:1')] };
  await real.api.create(Pod, { metadata: keyOf('horn'), spec });
  await real.waitFor(Pod, keyOf('horn'), (pod) => pod.status.phase === 'Succeeded', patience);
  assert.equal(await real.logs(keyOf('horn')), 'two blasts\n');
  await real.mapImage('bell', '/bin/sh -c true');
  await real.unmapImage('horn');
  assert.deepEqual(real.imageMappings().mappings.map(({ image }) => image), ['bell']);

  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  for (const kind of ['Issuer', 'ClusterIssuer', 'Certificate']) {
    const plural = `${kind.toLowerCase()}s`;
    await real.define({
      metadata: { name: `${plural}.cert-manager.io` },
      spec: {
        group: 'cert-manager.io',
        scope: kind === 'ClusterIssuer' ? 'Cluster' : 'Namespaced',
        names: { kind, plural },
        versions: [{ name: 'v1', served: true, storage: true, schema, subresources: { status: {} } }],
      },
    });
  }
  const common = { apiVersion: 'cert-manager.io/v1', metadata: keyOf('seal') };
  const wanted = { secretName: 'seal', dnsNames: ['pier.example'], issuerRef: { name: 'seal' } };
  await real.apply([
    { ...common, kind: 'Issuer', spec: { selfSigned: {} } },
    { ...common, kind: 'Certificate', spec: { ...wanted, privateKey: { algorithm: 'ECDSA' } } },
  ]);
  const { data } = await real.waitFor(Secret, keyOf('seal'), (secret) => Boolean(secret?.data['tls.crt']), patience);
  assert.equal(new X509Certificate(Buffer.from(data['tls.crt'], 'base64')).subjectAltName, 'DNS:pier.example');
});

test('a misspelled service gets a warning', async () => {
  const warned = once(process, 'warning');
  await (await startCluster({ services: ['storage', 'apiserver', 'schedular'] })).close();
  assert.equal((await warned)[0].name, 'OptionWarning');
});

test('drift is a warning of testReconciler, and a failure with failOn', async () => {
  const Buoy = defineKind({ group: 'example.org', kind: 'Buoy', spec: {}, status: { moored: field.boolean() } });
  class OnceReconciler {
    async sync({ status }, { apply, setStatus }) {
      if (!status?.moored) await apply(ConfigMap, { data: { light: 'red' } });
      setStatus({ moored: true });
    }
  }
  Reconciler({ for: Buoy, owns: [ConfigMap] })(OnceReconciler);
  const options = {
    cluster: { services: ['storage', 'apiserver'] },
    mixes: 0,
    patience: 1000,
    without: [
      ...['kill-before-write', 'kill-after-write', 'api-error', 'lost-response', 'api-late', 'api-conflict'],
      ...['stale-cache', 'missed-states', 'downtime', 'repeated-events', 'haste', 'restart'],
      ...['edit-owned', 'recreate', 'lost-pod', 'lost-node', 'round-trip'],
    ],
    steps: [
      {
        name: 'moor',
        act: (api) => Buoy.client(api).create('north', {}),
        check: async (api) => assert.equal((await api.get(ConfigMap, keyOf('north')))?.data.light, 'red'),
      },
    ],
  };
  assert.match((await testReconciler(OnceReconciler, options)).warnings.join(), /deletes ConfigMap default\/north/);
  await assert.rejects(testReconciler(OnceReconciler, { ...options, failOn: ['delete-owned'] }), ReconcilerBugError);
});
