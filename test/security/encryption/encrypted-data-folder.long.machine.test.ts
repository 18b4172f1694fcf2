import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Deployment, EndpointSlice, Pod, Service } from '@orrery/api/objects';
import { eventually } from '../../support/eventually.ts';
import { filesWith } from '../../support/files-with.ts';
import { ProcessCluster } from '../../support/process-cluster.ts';

const inPods = 'nobody-else-may-read-this';
const key = { namespace: 'default', name: 'web' };
const labels = { app: 'web' };

const cluster = new ProcessCluster();
const folder = mkdtempSync(join(tmpdir(), 'encryption-'));

beforeAll(async () => {
  const path = join(folder, 'enc.yaml');
  const secret = Buffer.alloc(32, 'k').toString('base64');
  writeFileSync(
    path,
    `kind: EncryptionConfiguration
apiVersion: apiserver.config.k8s.io/v1
resources: [{resources: ['*.*'], providers: [{aesgcm: {keys: [{name: a, secret: "${secret}"}]}}]}]
`,
  );
  await cluster.up(
    '--encryption-provider-config',
    path,
    '--cloud-provider=none',
    '--without=dashboard,ingress-controller,volume-provisioner',
  );
});
afterAll(async () => {
  await cluster.remove();
  rmSync(folder, { recursive: true });
});

it('pods run, are reached and go, and no file of storage, broker or kubelet holds their text', async () => {
  const { api } = cluster;
  const env = [{ name: 'TOLD', value: inPods }];
  await api.create(Service, { metadata: key, spec: { selector: labels, ports: [{ port: 80 }] } });
  await api.create(Deployment, {
    metadata: key,
    spec: {
      replicas: 2,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'web', env }] } },
    },
  });
  await eventually('both pods are endpoints', async () => {
    const { items } = await api.list(EndpointSlice, { labelSelector: 'kubernetes.io/service-name=web' });
    const endpoints = items.flatMap((slice) => slice.endpoints ?? []);
    return endpoints.filter(({ conditions }) => conditions?.ready).length === 2;
  });
  const [pod] = (await api.list(Pod, { labelSelector: 'app=web' })).items;
  expect(pod?.spec.containers[0]?.env).toEqual(env);
  await api.delete(Deployment, key, { propagationPolicy: 'Background' });
  await eventually(
    'the pods are gone',
    async () => (await api.list(Pod, { labelSelector: 'app=web' })).items.length === 0,
  );

  expect(filesWith(cluster.data, inPods)).toEqual([]);
  expect(filesWith(cluster.data, pod?.metadata.name ?? '')).toEqual(
    expect.arrayContaining([
      expect.stringMatching(/^nats\/jetstream\/.*blk$/),
      expect.stringMatching(/^services\/storage-1\//),
    ]),
  );
});
