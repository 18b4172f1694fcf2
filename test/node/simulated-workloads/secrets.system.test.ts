import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { type ApiObject, type Draft, Event, Job, Pod, RoleBinding, resourceType, Secret } from '@orrery/api';
import type { TestCluster } from '@orrery/testing';
import { createSecrets, secretCreator, secretUser } from '../../support/secrets.fixture.ts';
import { NodePods, startNode } from '../node-pods.fixture.ts';

const namespace = 'default';
const keyFor = (name: string) => ({ namespace, name });
const release = (name: string) => ({ 'app.kubernetes.io/instance': name });

describe('a missing Secret that a simulated pod needs', () => {
  let cluster: TestCluster;

  beforeEach(async () => {
    cluster = await startNode({ addOns: true, runStrict: false });
  });
  afterEach(() => cluster.close());

  const create = (pod: Draft<Pod>) => cluster.settle(cluster.api.create(Pod, pod));
  const running = (name: string) => cluster.waitFor(Pod, keyFor(name), (pod) => pod?.status.phase === 'Running');
  const secret = (name: string) => cluster.settle(cluster.api.get(Secret, keyFor(name)));
  const creator = (...rest: Parameters<typeof secretCreator> extends [unknown, ...infer R] ? R : never) =>
    cluster.settle(secretCreator(cluster.api, ...rest));

  async function expectPlaceholder(name: string, createdBy: string): Promise<void> {
    const annotations = { 'simulation.orrery.dev/placeholder-for': createdBy };
    expect(await secret(name)).toMatchObject({ metadata: { annotations } });
  }

  async function expectNoPlaceholder(): Promise<void> {
    await cluster.time.advance('1m');
    expect((await cluster.settle(cluster.api.list(Secret, { namespace }))).items).toEqual([]);
    expect((await new NodePods(cluster).existing('server')).status.phase).toBe('Pending');
  }

  /** Runs a Job of the release `shop` until it has the condition. */
  async function runHook(condition: 'Complete' | 'Failed', command?: string[]): Promise<void> {
    const { metadata, spec } = await creator('certgen', { command });
    const template = { metadata: { labels: release('shop') }, spec: { ...spec, restartPolicy: 'Never' } };
    await cluster.settle(cluster.api.create(Job, { metadata, spec: { backoffLimit: 0, template } }));
    await cluster.waitFor(Job, keyFor('certgen'), (job) => job?.status.conditions?.at(-1)?.type === condition);
  }

  it('gets a placeholder and a warning after a hook Job of the same release, which is deleted by then', async () => {
    await runHook('Complete');
    await cluster.settle(cluster.api.delete(RoleBinding, keyFor('certgen')));
    await cluster.settle(cluster.api.delete(Job, keyFor('certgen'), { propagationPolicy: 'Background' }));
    await cluster.waitForAll(Pod, (pods) => pods.length === 0);
    await create(secretUser('server', 'tls', 'cert', release('shop')));
    await running('server');
    await expectPlaceholder('tls', 'job/certgen');
    const events = await cluster.waitForAll(Event, (all) => all.some(({ reason }) => reason === 'SimulatedSecret'));
    expect(events.filter(({ reason }) => reason === 'SimulatedSecret')).toMatchObject([
      { type: 'Warning', involvedObject: { name: 'server' }, message: expect.stringContaining('"tls": job/certgen') },
    ]);
  });

  it('stays missing after a Job of another release', async () => {
    await runHook('Complete');
    await create(secretUser('server', 'tls', 'cert', release('blog')));
    await expectNoPlaceholder();
  });

  it('stays missing after a Job that failed', async () => {
    await runHook('Failed', ['sh', '-c', 'exit 1']);
    await create(secretUser('server', 'tls', 'cert', release('shop')));
    await expectNoPlaceholder();
  });

  it('gets a placeholder once an operator runs that names it, with the keys of every pod', async () => {
    await create(secretUser('server', 'tls', 'cert'));
    await expectNoPlaceholder();
    await create(await creator('operator', { args: ['--cert-secret-name=tls'] }));
    await running('server');
    const env = [{ name: 'KEY', valueFrom: { secretKeyRef: { name: 'tls', key: 'key' } } }];
    await new NodePods(cluster).create('client', { env });
    await running('client');
    await expectPlaceholder('tls', 'pod/operator');
    expect(Object.keys((await secret('tls'))?.data ?? {}).sort()).toEqual(['cert', 'key']);
  });

  it('gets a placeholder where an init container runs whose RBAC rules name it', async () => {
    const rules = [createSecrets, { ...createSecrets, verbs: ['get'], resourceNames: ['password'] }];
    const { metadata, spec } = await creator('cache', { envFrom: [{ secretRef: { name: 'password' } }] }, rules);
    await create({ metadata, spec: { ...spec, initContainers: [{ name: 'init', image: 'example.com/init:1' }] } });
    await running('cache');
    await expectPlaceholder('password', 'pod/cache');
  });

  it('stays missing beside an operator that does not name it, and one that may not create it', async () => {
    await create(await creator('other', { args: ['--name=tls-2'] }, [{ ...createSecrets, verbs: ['*'] }]));
    await create(await creator('reader', { args: ['--name=tls'] }, [{ ...createSecrets, verbs: ['get'] }]));
    await create(secretUser('server', 'tls'));
    await expectNoPlaceholder();
  });

  it('stays missing where the only pod that could create it needs it to start', async () => {
    await create(await creator('server', { args: ['--name=tls'], envFrom: [{ secretRef: { name: 'tls' } }] }));
    await expectNoPlaceholder();
  });

  it('leaves a client time to create the real one, whose keys are never completed', async () => {
    await create(await creator('operator', { args: ['--name=tls'] }));
    await running('operator');
    await create(secretUser('server', 'tls', 'cert'));
    await cluster.time.advance('1s');
    await cluster.settle(cluster.api.create(Secret, { metadata: keyFor('tls'), stringData: { other: 'x' } }));
    await cluster.time.advance('1m');
    expect(Object.keys((await secret('tls'))?.data ?? {})).toEqual(['other']);
  });

  it('gets a placeholder for a Certificate once cert-manager is installed', async () => {
    const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
    await cluster.define({
      metadata: { name: 'certificates.cert-manager.io' },
      spec: {
        group: 'cert-manager.io',
        names: { kind: 'Certificate', plural: 'certificates' },
        scope: 'Namespaced',
        versions: [{ name: 'v1', served: true, storage: true, schema }],
      },
    });
    const Certificate = resourceType<ApiObject & { spec: object }>('cert-manager.io', 'v1', 'certificates');
    const certificate = { apiVersion: 'cert-manager.io/v1', kind: 'Certificate', spec: { secretName: 'tls' } };
    await cluster.settle(cluster.api.create(Certificate, { ...certificate, metadata: keyFor('serving') }));
    await create(secretUser('server', 'tls'));
    await expectNoPlaceholder();
    await create({
      metadata: { ...keyFor('issuer'), labels: { 'app.kubernetes.io/name': 'cert-manager' } },
      spec: { containers: [{ name: 'main', image: 'example.com/issuer:1' }] },
    });
    await running('server');
    await expectPlaceholder('tls', 'certificate/serving');
  });
});
