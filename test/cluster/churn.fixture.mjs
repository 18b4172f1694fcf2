/**
 * Creates and deletes applications in a test cluster, lets the histories expire, and prints the rounds of which the heap still holds an object.
 * A program of its own, because a heap snapshot of a Jest worker would hold other tests' objects.
 */
import { text } from 'node:stream/consumers';
import { setImmediate } from 'node:timers/promises';
import { getHeapSnapshot } from 'node:v8';
import {
  ConfigMap,
  CustomResourceDefinition,
  Namespace,
  Pod,
  ValidatingWebhookConfiguration,
} from '@orrery/api/objects';
import { startCluster } from '@orrery/testing';

const cluster = await startCluster({ addOns: true });

/** Every object carries the round's payload, which no cache of names or counts has a reason to keep. */
function application(name, payload) {
  const metadata = { name, namespace: name, annotations: { payload } };
  const clusterWide = { name, annotations: { payload } };
  const labels = { app: name };
  const group = `${name}.example.com`;
  const schema = { type: 'object', description: payload, 'x-kubernetes-validations': [{ rule: 'true' }] };
  const versions = [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: schema } }];
  const definition = { group, scope: 'Namespaced', names: { plural: 'things', kind: 'Thing' }, versions };
  const pod = {
    containers: [{ name: 'app', image: 'app', volumeMounts: [{ name: 'data', mountPath: '/data' }] }],
    volumes: [{ name: 'config', configMap: { name } }],
  };
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
  const statefulSet = {
    replicas: 2,
    selector: { matchLabels: labels },
    template: { metadata: { labels, annotations: { payload } }, spec: pod },
    volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
  };
  const webhook = {
    name: group,
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
    failurePolicy: 'Ignore',
    clientConfig: { service: { namespace: name, name } },
    rules: [{ operations: ['*'], apiGroups: [group], apiVersions: ['*'], resources: ['*'] }],
  };
  return [
    { apiVersion: 'v1', kind: 'Namespace', metadata: clusterWide },
    { apiVersion: 'v1', kind: 'ConfigMap', metadata },
    { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: labels, ports: [{ port: 443 }] } },
    { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata, spec: statefulSet },
    {
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: `things.${group}` },
      spec: definition,
    },
    {
      apiVersion: 'admissionregistration.k8s.io/v1',
      kind: 'ValidatingWebhookConfiguration',
      metadata: clusterWide,
      webhooks: [webhook],
    },
    { apiVersion: `${group}/v1`, kind: 'Thing', metadata },
  ];
}

async function churn(round) {
  const name = `app-${round}`;
  await cluster.apply(application(name, ['payload', 'of', 'round', round].join('-')));
  const watching = new AbortController();
  const watch = await cluster.api.watch(ConfigMap, { namespace: name, signal: watching.signal });
  await cluster.waitFor(Pod, { namespace: name, name: `${name}-1` }, (pod) => pod?.status.phase === 'Running');
  for await (const _ of watch) break;
  watching.abort();
  await cluster.api.delete(Namespace, { namespace: '', name });
  await cluster.waitFor(Namespace, { namespace: '', name }, (namespace) => namespace === undefined);
  await cluster.api.delete(CustomResourceDefinition, { namespace: '', name: `things.${name}.example.com` });
  await cluster.api.delete(ValidatingWebhookConfiguration, { namespace: '', name });
}

const rounds = Number(process.argv[2]);
for (let round = 1; round <= rounds; round++) await churn(round);
await cluster.time.advance('11m');
// Only a test cluster keeps its log in memory, with errors whose stacks hold objects.
cluster.log.lines.length = 0;
// Weak references are cleared between turns of the event loop.
for (let turn = 0; turn < 3; turn++) await setImmediate(globalThis.gc());
const heap = await text(getHeapSnapshot());
const left = [...heap.matchAll(/"payload-of-round-(\d+)"/g)].map(([, round]) => Number(round));
process.stdout.write(JSON.stringify(left));
await cluster.close();
