import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';
import { exerciseApiOperations } from '../../support/api-operations.ts';
import { eventually } from '../../support/eventually.ts';
import { ResourceRequests } from '../../support/resource-requests.ts';
import { TestNamespace } from '../../support/test-namespace.ts';

describe('the APIs of nodes', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startCluster({ https: true });
  });
  afterAll(() => cluster.close());

  const namespaceOf = (name: string) => TestNamespace.create(cluster, name);
  const requestsIn = (namespace: TestNamespace, resource: string) =>
    new ResourceRequests(cluster, namespace.path(resource));
  const runtimeClasses = () => new ResourceRequests(cluster, '/apis/node.k8s.io/v1/runtimeclasses');
  const podOf = (runtimeClassName: string) => ({
    metadata: { generateName: 'sandboxed-' },
    spec: { runtimeClassName, containers: [{ name: 'app', image: 'registry.test/app:1', command: ['true'] }] },
  });

  it('serve every verb for RuntimeClasses, and respond 409 to a name that is taken', async () => {
    await exerciseApiOperations(cluster, {
      group: 'node.k8s.io',
      version: 'v1',
      resource: 'runtimeclasses',
      template: { handler: 'microvm' },
      beforeDelete: async (requests, { metadata }) => {
        const { status, body } = await requests.answer('POST', '', { metadata: { name: metadata.name }, handler: 'x' });
        expect([status, body.reason]).toEqual([409, 'AlreadyExists']);
      },
    });
  });

  it('respond 403 to an unknown runtimeClassName', async () => {
    const pods = requestsIn(await namespaceOf('no-class'), 'pods');
    const { status, body } = await pods.answer('POST', '', podOf('misspelled'));
    expect([status, body.reason]).toEqual([403, 'Forbidden']);
  });

  it('forget a RuntimeClass in admission as soon as it is deleted', async () => {
    const pods = requestsIn(await namespaceOf('deleted-class'), 'pods');
    await runtimeClasses().create({ metadata: { name: 'retired' }, handler: 'runc' });
    await runtimeClasses().delete('retired');
    expect(await runtimeClasses().isGone('retired')).toBe(true);
    const { status, body } = await pods.answer('POST', '', podOf('retired'));
    expect([status, body.reason]).toEqual([403, 'Forbidden']);
  });

  /** The overhead of a pod of the class, once it is scheduled. */
  const scheduledOverhead = async (namespaceName: string, overhead?: object): Promise<unknown> => {
    const pods = requestsIn(await namespaceOf(namespaceName), 'pods');
    await runtimeClasses().create({
      metadata: { name: namespaceName },
      handler: 'runc',
      ...(overhead && { overhead }),
    });
    const { metadata } = await pods.create(podOf(namespaceName));
    await eventually(cluster, async () => (await pods.get(metadata.name)).spec.nodeName !== undefined);
    return (await pods.get(metadata.name)).spec.overhead;
  };

  it('leave spec.overhead unset on a bound pod whose class has none', async () =>
    expect(await scheduledOverhead('without-overhead')).toBeUndefined());

  it('copy podFixed of the class into spec.overhead of a bound pod', async () => {
    const podFixed = { cpu: '35m', memory: '24Mi' };
    expect(await scheduledOverhead('with-overhead', { podFixed })).toEqual(podFixed);
  });

  it('keep a label that is patched onto a PodTemplate, and list nothing after its deletion', async () => {
    const templates = requestsIn(await namespaceOf('template-lifecycle'), 'podtemplates');
    const everywhere = new ResourceRequests(cluster, '/api/v1/podtemplates');
    const label = 'labelSelector=shared=true';
    expect((await everywhere.list(label)).items).toEqual([]);
    await templates.create(podTemplate('worker', { shared: 'true' }));
    expect((await templates.get('worker')).metadata.name).toBe('worker');
    await templates.strategicPatch('worker', { metadata: { labels: { tier: 'batch' } } });
    expect((await templates.get('worker')).metadata.labels.tier).toBe('batch');
    await templates.delete('worker');
    expect((await everywhere.list('labelSelector=tier=batch')).items).toEqual([]);
  });

  it('remove the PodTemplates that a label selects', async () => {
    const templates = requestsIn(await namespaceOf('template-collection'), 'podtemplates');
    const label = 'labelSelector=obsolete=true';
    for (const name of ['worker-1', 'worker-2', 'worker-3']) {
      await templates.create(podTemplate(name, { obsolete: 'true' }));
    }
    expect((await templates.list(label)).items).toHaveLength(3);
    await templates.deleteCollection(label);
    expect((await templates.list(label)).items).toEqual([]);
  });

  it('store an annotation that a PUT adds to a PodTemplate', async () => {
    const templates = requestsIn(await namespaceOf('template-replace'), 'podtemplates');
    await templates.create(podTemplate('replaced', { draft: 'true' }));
    const updated = await templates.update('replaced', ({ metadata }) => {
      metadata.annotations = { owner: 'ada' };
    });
    expect(updated.metadata.annotations).toEqual({ owner: 'ada' });
  });

  it('hand a Lease from holder to holder with exact times, and delete only the selected one', async () => {
    const leases = requestsIn(await namespaceOf('leases'), 'coordination.k8s.io/v1/leases');
    const spec = (holderIdentity: string, leaseDurationSeconds: number, leaseTransitions: number) => ({
      holderIdentity,
      leaseDurationSeconds,
      leaseTransitions,
      // JavaScript's Date.UTC would take this year for 1979.
      acquireTime: `0079-03-04T08:15:0${leaseTransitions}.250017Z`,
      renewTime: `2025-03-04T08:16:0${leaseTransitions}.000000Z`,
    });
    const created = await leases.create({ metadata: { name: 'indexer' }, spec: spec('oslo', 12, 0) });
    expect((await leases.get('indexer')).spec).toEqual(spec('oslo', 12, 0));
    await leases.replace('indexer', { ...created, spec: spec('lima', 12, 1) });
    expect((await leases.get('indexer')).spec).toEqual(spec('lima', 12, 1));
    await leases.strategicPatch('indexer', { spec: spec('pune', 45, 2) });
    expect((await leases.get('indexer')).spec).toEqual(spec('pune', 45, 2));

    const labels = { obsolete: 'true' };
    await leases.create({ metadata: { name: 'mailer', labels }, spec: spec('oslo', 12, 0) });
    expect((await leases.list()).items).toHaveLength(2);
    await leases.deleteCollection('labelSelector=obsolete=true');
    expect((await leases.list()).items).toHaveLength(1);
    await leases.delete('indexer');
    expect(await leases.isGone('indexer')).toBe(true);
    await new ResourceRequests(cluster, '/apis/coordination.k8s.io/v1/leases').list();
  });

  it('let a client register, relabel and remove a Node that has no kubelet', async () => {
    const nodes = new ResourceRequests(cluster, '/api/v1/nodes');
    const name = 'spare';
    const ready = { type: 'Ready', status: 'True', reason: 'Racked', message: 'powered on' };
    const status = { phase: 'Running', conditions: [ready] };
    const created = await nodes.create({ metadata: { name }, spec: { unschedulable: true }, status });
    expect((await nodes.get(name)).metadata.name).toBe(name);
    const patched = await nodes.strategicPatch(name, { metadata: { labels: { rack: 'r7' } } });
    expect(patched.metadata.labels.rack).toBe('r7');
    expect(BigInt(patched.metadata.resourceVersion)).toBeGreaterThan(BigInt(created.metadata.resourceVersion));
    expect((await nodes.list('labelSelector=rack=r7')).items).toHaveLength(1);
    const updated = await nodes.update(name, ({ metadata }) => {
      metadata.labels.rack = 'r9';
    });
    expect(updated.metadata.labels.rack).toBe('r9');
    await nodes.delete(name);
    expect(await nodes.isGone(name)).toBe(true);
  });

  it('name only the malformed sysctls of a pod in the 422', async () => {
    const pods = requestsIn(await namespaceOf('sysctls'), 'pods');
    const names = ['net.core-', 'net.core.somaxconn', 'unheard-of', 'vm..swappiness'];
    const sysctls = names.map((name) => ({ name, value: '512' }));
    const { status, body } = await pods.answer('POST', '', {
      metadata: { name: 'sysctl' },
      spec: { securityContext: { sysctls }, containers: [{ name: 'app', image: 'registry.test/app:1' }] },
    });
    expect(status).toBe(422);
    expect(body.message).toContain('Invalid value: "net.core-"');
    expect(body.message).toContain('Invalid value: "vm..swappiness"');
    expect(body.message).not.toContain('unheard-of');
    expect(body.message).not.toContain('net.core.somaxconn');
  });
});

function podTemplate(name: string, labels: object) {
  const spec = { containers: [{ name: 'app', image: 'registry.test/app:1' }] };
  return { metadata: { name, labels }, template: { spec } };
}
