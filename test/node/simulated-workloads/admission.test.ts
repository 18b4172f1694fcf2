import { afterEach, describe, expect, it } from '@jest/globals';
import { ConfigMap, Deployment, Event, Namespace, Pod } from '@orrery/api';
import type { TestCluster, TestClusterOptions } from '@orrery/testing';
import { startNode } from '../node-pods.fixture.ts';

let cluster: TestCluster;
afterEach(() => cluster.close());

const start = async (options?: TestClusterOptions) => {
  cluster = await startNode({ addOns: true, ...options });
};

const deployment = (name: string, image: string, replicas = 1, namespace = 'default') => `
apiVersion: apps/v1
kind: Deployment
metadata: {name: ${name}, namespace: ${namespace}}
spec:
  replicas: ${replicas}
  selector: {matchLabels: {app: ${name}}}
  template: {metadata: {labels: {app: ${name}}}, spec: {containers: [{name: main, image: ${image}}]}}`;

/** With the placeholder that charts leave in `caBundle`. */
const webhook = (failurePolicy = 'Fail') => `
apiVersion: v1
kind: Service
metadata: {name: policy}
spec: {selector: {app: policy}, ports: [{port: 443}]}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: policy}
webhooks:
  - name: policy.example.com
    clientConfig: {caBundle: Cg==, service: {namespace: default, name: policy}}
    rules: [{operations: ['*'], apiGroups: [''], apiVersions: [v1], resources: [configmaps, events, pods, pods/status]}]
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: ${failurePolicy}`;

const write = () =>
  cluster.settle(cluster.api.create(ConfigMap, { metadata: { namespace: 'default', generateName: 'a' } }));
const available = (name: string, namespace = 'default') =>
  cluster.waitFor(Deployment, { namespace, name }, (found) => found?.status.availableReplicas === 1);
const notRun = 'the pods of service default/policy are simulated, so the webhook did not run';
const warned = (reason: string) =>
  cluster.waitForAll(Event, (all) => all.some((event) => event.reason === reason && event.message?.includes(notRun)));

describe('by default, an admission webhook whose pods are simulated', () => {
  it('fails for users and for new pods, but blocks neither its own pods nor any cleanup', async () => {
    await start();
    await cluster.apply('{apiVersion: v1, kind: Namespace, metadata: {name: shop}}');
    await cluster.apply(deployment('shop', 'shop', 1, 'shop'));
    await available('shop', 'shop');
    await cluster.apply(webhook());
    await cluster.apply(deployment('policy', 'policy'));
    await available('policy');

    await expect(write()).rejects.toThrow(notRun);
    await expect(write()).rejects.toThrow(
      'kubectl annotate validatingwebhookconfiguration policy simulation.orrery.dev/backend=healthy',
    );
    await cluster.apply(deployment('web', 'web'));
    await warned('FailedCreate');

    const shop = { namespace: '', name: 'shop' };
    await cluster.settle(cluster.api.delete(Namespace, shop));
    await cluster.settle(cluster.api.delete(Deployment, { namespace: 'default', name: 'policy' }));
    await cluster.waitFor(Namespace, shop, (found) => found === undefined);
    await cluster.waitForAll(Pod, (pods) => pods.length === 0);
  });

  it('fails under failurePolicy: Ignore too, which applies only to an outage', async () => {
    await start();
    await cluster.apply(webhook('Ignore'));
    await expect(write()).rejects.toThrow(notRun);
    await warned('SimulatedBackend');

    const outage = '{name: policy, annotations: {simulation.orrery.dev/backend: unreachable}}\nwebhooks';
    await cluster.apply(webhook('Ignore').replace('{name: policy}\nwebhooks', outage));
    await expect(write()).resolves.toBeDefined();
  });

  it("allows requests if it is cert-manager's or a rule allows it, also before it has pods", async () => {
    await start();
    await cluster.apply(webhook());
    await cluster.apply(deployment('policy', 'quay.io/jetstack/cert-manager-webhook:v1', 0));
    await expect(write()).resolves.toBeDefined();

    await cluster.apply(deployment('policy', 'policy', 0));
    await cluster.apply(deployment('other', 'other', 0));
    await cluster.apply(`
apiVersion: v1
kind: Pod
metadata: {name: hook, labels: {app: policy}}
spec: {restartPolicy: Never, containers: [{name: main, image: other}]}`);
    await cluster.simulate({ match: { image: 'other' }, allowSimulated: true });
    await expect(write()).rejects.toThrow(notRun);
    await cluster.simulate({ match: { owner: { kind: 'Deployment', name: 'policy' } }, allowSimulated: true });
    await expect(write()).resolves.toBeDefined();
  });

  it("stays a problem while the components' own writes pass", async () => {
    await start();
    await cluster.apply(deployment('policy', 'policy'));
    await available('policy');
    await cluster.time.advance('5s');
    await cluster.apply(webhook('Ignore').replace("['']", "['*']").replace('[configmaps,', '[leases, configmaps,'));
    await expect(write()).rejects.toThrow(notRun);
    await cluster.time.advance('20s');
    expect(JSON.stringify(await cluster.problems())).toContain('blocks writes of configmaps');
  });

  it('allows requests with runStrict: false', async () => {
    await start({ runStrict: false });
    await cluster.apply(webhook());
    await expect(write()).resolves.toBeDefined();
  });
});
