/** @ordered */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { ConfigMap, Deployment, Namespace, Pod, ReplicaSet } from '@orrery/api';
import { MemoryBroker, Subjects } from '@orrery/bus';
import { controllerManagerService } from '@orrery/controller-manager';
import { schedulerService } from '@orrery/scheduler';
import { type RunningService, type Startable, startService } from '@orrery/service';
import { startCluster, type TestCluster } from '@orrery/testing';
import { deployment } from '../support/deployment.fixture.ts';

const folder = mkdtempSync(join(tmpdir(), 'orrery-kubeconfig-'));
const kubeconfig = join(folder, 'config');
const started: RunningService[] = [];
let cluster: TestCluster;

/** With a bus of its own: all that the service knows of the cluster is the kubeconfig. */
async function startOutside<Config>(service: Startable<Config>, config: Config): Promise<void> {
  const { host } = await cluster.connect(service.name);
  const bus = new MemoryBroker({ timers: host.timers }).connect();
  const context = { host, bus, subjects: new Subjects('outside'), instance: `${service.name}-1` };
  started.push(await startService(service, config, context, { processId: process.pid, version: 'test' }));
}

/** An API server and nodes, as any Kubernetes has them, but neither scheduler nor controllers. */
beforeAll(async () => {
  const services = ['storage', 'apiserver', 'container-runtime', 'kubelet'] as const;
  cluster = await startCluster({ services, time: 'real', https: true });
  writeFileSync(kubeconfig, cluster.kubeconfig ?? '');
  await startOutside(schedulerService, { leaderElect: true, kubeconfig });
  await startOutside(controllerManagerService, {
    clusterCidr: '10.244.0.0/16',
    certificateAuthority: cluster.certificates.authority.certificate,
    leaderElect: true,
    kubeconfig,
  });
});
afterAll(async () => {
  for (const service of started) await service.stop();
  await cluster.close();
  rmSync(folder, { recursive: true });
});

it('gets its pods from controllers outside of it, and their nodes from a scheduler outside', async () => {
  await cluster.api.create(Deployment, deployment('web', 3));
  await cluster.waitFor(Deployment, { namespace: 'default', name: 'web' }, (found) => {
    return found?.status.availableReplicas === 3;
  });
});

it('has its garbage collected from outside: what belongs to a deleted object, of resources that come later too', async () => {
  const definition = {
    metadata: { name: 'sites.example.org' },
    spec: {
      group: 'example.org',
      names: { plural: 'sites', singular: 'site', kind: 'Site' },
      scope: 'Namespaced',
      versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: { type: 'object' } } }],
    },
  };
  await cluster.raw.post('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', definition);
  const sites = '/apis/example.org/v1/namespaces/default/sites';
  const site = { apiVersion: 'example.org/v1', kind: 'Site', metadata: { name: 'home' } };
  const { body: owner } = await cluster.raw.post(sites, site);
  const ownerReferences = [{ apiVersion: 'example.org/v1', kind: 'Site', name: 'home', uid: owner.metadata.uid }];
  const key = { namespace: 'default', name: 'page' };
  await cluster.api.create(ConfigMap, { metadata: { ...key, ownerReferences } });

  await cluster.api.delete(Deployment, { namespace: 'default', name: 'web' });
  await cluster.raw.request('DELETE', `${sites}/home`);

  await cluster.waitFor(ConfigMap, key, (found) => found === undefined);
  await cluster.waitForAll(ReplicaSet, (all) => all.length === 0);
  await cluster.waitForAll(Pod, (all) => all.length === 0);
});

it('loses an owner and keeps its orphans, after a definition has gone', async () => {
  await cluster.raw.request('DELETE', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions/sites.example.org');
  const key = { namespace: 'default', name: 'kept' };
  await cluster.api.create(Deployment, deployment('kept', 1));
  await cluster.waitFor(Deployment, key, (found) => found?.status.availableReplicas === 1);
  await cluster.api.delete(Deployment, key, { propagationPolicy: 'Orphan' });
  await cluster.waitFor(Deployment, key, (found) => found === undefined);
  const [orphan] = await cluster.waitForAll(ReplicaSet, (all) => all.length === 1);
  expect(orphan?.metadata.ownerReferences ?? []).toEqual([]);
});

it('has its namespaces emptied from outside', async () => {
  const key = { namespace: '', name: 'shop' };
  await cluster.api.create(Namespace, { metadata: { name: 'shop' }, spec: {} });
  await cluster.waitFor(ConfigMap, { namespace: 'shop', name: 'kube-root-ca.crt' }, (found) => found !== undefined);
  await cluster.api.delete(Namespace, key);
  await cluster.waitFor(Namespace, key, (found) => found === undefined);
});
