import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Namespace, Pod } from '@orrery/api/objects';
import type { TestCluster } from '@orrery/testing';
import { startQuietCluster } from '../../support/quiet-cluster.ts';
import { mergePatch, strategicMergePatch, succeeded, TestNamespace } from '../../support/test-namespace.ts';
import { podWith } from '../../support/test-quota.ts';

describe('a namespace', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await startQuietCluster();
  });
  afterAll(() => cluster.close());

  const pathOf = (name: string) => `/api/v1/namespaces/${name}`;
  const get = (name: string) => succeeded(cluster.raw.get(pathOf(name)));
  const remove = (name: string) => succeeded(cluster.raw.request('DELETE', pathOf(name)));
  const untilGone = (name: string) =>
    cluster.waitFor(Namespace, { namespace: '', name }, (namespace) => namespace === undefined);
  const untilRunning = (namespace: string, name: string) =>
    cluster.waitFor(Pod, { namespace, name }, (pod) => pod?.status?.phase === 'Running');

  it('inherits no pod from a deleted one of the same name', async () => {
    const namespace = await TestNamespace.create(cluster, 'preview-1');
    await namespace.create('pods', podWith('cart'));
    await untilRunning(namespace.name, 'cart');
    await remove(namespace.name);
    await untilGone(namespace.name);
    await TestNamespace.create(cluster, namespace.name);
    expect((await namespace.request('GET', 'pods/cart')).status).toBe(404);
  });

  it('inherits no Service from a deleted one of the same name', async () => {
    const namespace = await TestNamespace.create(cluster, 'preview-2');
    await namespace.create('services', {
      metadata: { name: 'storefront' },
      spec: { selector: { app: 'shop' }, ports: [{ port: 443, targetPort: 8443 }] },
    });
    await remove(namespace.name);
    await untilGone(namespace.name);
    await TestNamespace.create(cluster, namespace.name);
    expect((await namespace.request('GET', 'services/storefront')).status).toBe(404);
  });

  it('gets a label and a higher resourceVersion from a strategic merge patch', async () => {
    const { name } = await TestNamespace.create(cluster, 'marketing');
    const before = await get(name);
    const patch = { metadata: { labels: { region: 'north' } } };
    const patched = await succeeded(cluster.raw.request('PATCH', pathOf(name), patch, strategicMergePatch));
    expect(Number(patched.metadata.resourceVersion)).toBeGreaterThan(Number(before.metadata.resourceVersion));
    expect((await get(name)).metadata.labels).toMatchObject({ region: 'north' });
  });

  it('starts Active, and stores conditions and annotations written to /status', async () => {
    const { name } = await TestNamespace.create(cluster, 'ns-status');
    const status = `${pathOf(name)}/status`;
    expect((await succeeded(cluster.raw.get(status))).status.phase).toBe('Active');

    const condition = { type: 'Audited', status: 'True', reason: 'NoFindings', message: '4 roles checked' };
    const patch = {
      metadata: { annotations: { auditor: 'mina' } },
      status: { conditions: [condition] },
    };
    const patched = await succeeded(cluster.raw.request('PATCH', status, patch, mergePatch));
    expect(patched.metadata.annotations).toEqual({ auditor: 'mina' });
    expect(patched.status.conditions.at(-1)).toMatchObject({ reason: 'NoFindings', message: '4 roles checked' });

    const current = await succeeded(cluster.raw.get(status));
    const added = { type: 'BackedUp', status: 'True', reason: 'Nightly', message: '31 objects saved' };
    current.status.conditions.push(added);
    const updated = await succeeded(cluster.raw.request('PUT', status, current));
    expect(updated.status.conditions).toHaveLength(current.status.conditions.length);
    expect(updated.status.conditions.at(-1)).toMatchObject(added);
  });

  it('gets a label from a PUT', async () => {
    const { name } = await TestNamespace.create(cluster, 'ns-update');
    const current = await get(name);
    current.metadata.labels.region = 'south';
    const updated = await succeeded(cluster.raw.request('PUT', pathOf(name), current));
    expect(updated.metadata.labels).toMatchObject({ region: 'south' });
  });

  it('starts with the finalizer kubernetes, and gains and loses others through /finalize', async () => {
    const { name } = await TestNamespace.create(cluster, 'accounting');
    const billing = 'shop.example/billing';
    const finalize = async (finalizers: string[]) => {
      const current = await get(name);
      const body = { ...current, spec: { finalizers } };
      return (await succeeded(cluster.raw.request('PUT', `${pathOf(name)}/finalize`, body))).spec.finalizers;
    };
    expect((await get(name)).spec.finalizers).toEqual(['kubernetes']);
    expect(await finalize(['kubernetes', billing])).toEqual(['kubernetes', billing]);
    expect((await get(name)).spec.finalizers).toEqual(['kubernetes', billing]);
    expect(await finalize(['kubernetes'])).toEqual(['kubernetes']);
  });

  it('stays Terminating and keeps its ConfigMaps while a finalizer holds a pod', async () => {
    const namespace = await TestNamespace.create(cluster, 'preview-3');
    const pod = podWith('cart');
    const finalizers = ['shop.example/archive'];
    await namespace.create('pods', { ...pod, metadata: { ...pod.metadata, finalizers } });
    await untilRunning(namespace.name, 'cart');
    await namespace.create('configmaps', { metadata: { name: 'prices' }, data: { currency: 'EUR' } });
    await remove(namespace.name);

    await cluster.waitFor(Namespace, { namespace: '', name: namespace.name }, (current) => {
      if (current === undefined) throw new Error('the namespace was deleted before its pod');
      const conditions = current.status?.conditions ?? [];
      const isProcessed = conditions.some(({ type }) => type === 'NamespaceDeletionContentFailure');
      return current.status?.phase === 'Terminating' && isProcessed;
    });
    await cluster.waitFor(
      Pod,
      { namespace: namespace.name, name: 'cart' },
      (current) => current?.metadata.deletionTimestamp !== undefined,
    );
    expect((await namespace.get('configmaps/prices')).data).toEqual({ currency: 'EUR' });

    await namespace.patch('pods/cart', { metadata: { finalizers: [] } }, mergePatch);
    await untilGone(namespace.name);
  });
});
