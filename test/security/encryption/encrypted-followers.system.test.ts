import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import {
  type ApiObject,
  ConfigMap,
  CustomResourceDefinition,
  Deployment,
  keyOf,
  Pod,
  resourceType,
  Secret,
} from '@orrery/api/objects';
import type { TestCluster } from '@orrery/testing';
import { startQuietCluster } from '../../support/quiet-cluster.ts';

let folder: string;
let cluster: TestCluster;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'encryption-'));
  const path = join(folder, 'enc.yaml');
  const key = Buffer.alloc(32, 'k').toString('base64');
  writeFileSync(
    path,
    `kind: EncryptionConfiguration
apiVersion: apiserver.config.k8s.io/v1
resources:
- {resources: ['*.*'], providers: [{secretbox: {keys: [{name: a, secret: "${key}"}]}}]}
`,
  );
  cluster = await startQuietCluster({ settings: { apiserver: { encryption: { path } } } });
});
afterAll(async () => {
  await cluster?.close();
  rmSync(folder, { recursive: true });
});

it('controllers, scheduler and kubelet work with objects that are stored encrypted', async () => {
  const labels = { app: 'web' };
  await cluster.api.create(Deployment, {
    metadata: { name: 'web', namespace: 'default' },
    spec: {
      replicas: 2,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'web' }] } },
    },
  });
  await cluster.waitForAll(Pod, (pods) => pods.filter(({ status }) => status?.phase === 'Running').length === 2);
  await cluster.api.delete(Deployment, { namespace: 'default', name: 'web' }, { propagationPolicy: 'Background' });
  await cluster.waitForAll(Pod, (pods) => pods.length === 0);
});

it('the garbage collector finds owners and dependents, also after a custom resource has gone', async () => {
  const names = { plural: 'moons', singular: 'moon', kind: 'Moon', listKind: 'MoonList' };
  const schema = { openAPIV3Schema: { type: 'object' } };
  const versions = [{ name: 'v1', served: true, storage: true, schema }];
  const definition = await cluster.api.create(CustomResourceDefinition, {
    metadata: { name: 'moons.example.com' },
    spec: { group: 'example.com', scope: 'Namespaced', names, versions },
  });
  await cluster.time.advance('2s');
  const Moon = resourceType<ApiObject>('example.com', 'v1', 'moons');
  const moon = { apiVersion: 'example.com/v1', kind: 'Moon', metadata: { name: 'io', namespace: 'default' } };
  await cluster.settle(cluster.api.create(Moon, moon));
  await cluster.time.advance('2s');
  await cluster.settle(cluster.api.delete(CustomResourceDefinition, keyOf(definition)));
  // Longer than a watch lasts.
  await cluster.time.advance('15m');

  const owner = await cluster.api.create(ConfigMap, { metadata: { name: 'owner', namespace: 'default' } });
  const ownerReferences = [{ apiVersion: 'v1', kind: 'ConfigMap', name: 'owner', uid: owner.metadata.uid }];
  const key = { name: 'dependent', namespace: 'default' };
  await cluster.api.create(Secret, { metadata: { ...key, ownerReferences } });
  await cluster.waitFor(Secret, key, (secret) => secret !== undefined);
  expect(cluster.log.lines.filter(({ message }) => message === 'informer failed, trying again')).toEqual([]);
  // Another one has only listed the owner, and hears of it for the first time when it is gone.
  await cluster.stop('controller-manager-1');
  await cluster.start('controller-manager-1');
  await cluster.api.delete(ConfigMap, { name: 'owner', namespace: 'default' });
  expect(await cluster.waitFor(Secret, key, (secret) => secret === undefined)).toBeUndefined();
});
