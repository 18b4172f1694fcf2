/** @ordered */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { InMemorySpanExporter, NodeTracerProvider, SimpleSpanProcessor } from '@opentelemetry/sdk-trace-node';
import {
  ConfigMap,
  CustomResourceDefinition,
  Lease,
  MutatingWebhookConfiguration,
  Secret,
  ServiceAccount,
  ValidatingWebhookConfiguration,
} from '@orrery/api';
import { defineOperator, manifestsOf, runOperator } from '@orrery/operator';
import { MemoryLogger } from '@orrery/runtime';
import { freePort, startCluster, type TestCluster } from '@orrery/testing';
import { parse, stringify } from 'yaml';
import { keyNamed, OldShop, Shop, ShopReconciler, shopOperator } from './shop.fixture.ts';

const folder = mkdtempSync(join(tmpdir(), 'orrery-test-operator-'));
const options = { kubeconfig: join(folder, 'kubeconfig'), logger: new MemoryLogger() };
const home = { namespace: 'shops', name: 'shops' };
let cluster: TestCluster;
let webhookUrl: string;

/** The operator is its service account, whose token a credential plugin prints. */
beforeAll(async () => {
  cluster = await startCluster({ https: true, time: 'real', services: ['storage', 'apiserver'] });
  webhookUrl = `https://127.0.0.1:${await freePort()}`;
  for (const { type, object } of manifestsOf(shopOperator, { webhookUrl })) await cluster.api.create(type, object);
  const request = { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenRequest', spec: {} };
  const token = await cluster.api.createSubresource(ServiceAccount, home, 'token', request);
  const config = parse(cluster.kubeconfig ?? '');
  const env = [{ name: 'ANSWER', value: JSON.stringify(token) }];
  config.users[0].user = {
    exec: { apiVersion: 'client.authentication.k8s.io/v1', command: 'printenv', args: ['ANSWER'], env },
  };
  writeFileSync(options.kubeconfig, stringify(config));
});
afterAll(async () => {
  await cluster.close();
  rmSync(folder, { recursive: true });
});

it('runs over HTTPS, with webhooks, metrics and traces, and frees its Lease', async () => {
  const spans = new InMemorySpanExporter();
  const tracing = new NodeTracerProvider({ spanProcessors: [new SimpleSpanProcessor(spans)] });
  tracing.register();
  const monitoringPort = await freePort();
  const running = await runOperator(shopOperator, {
    ...options,
    webhookUrl,
    monitoringPort,
    tracer: tracing.getTracer('shops'),
  });
  try {
    await OldShop.client(cluster.api).create('books', { shelves: 'a,b' });
    const shop = await cluster.waitFor(Shop, keyNamed('books'), (current) => current?.status?.filled === 2);
    expect(shop?.metadata.annotations).toEqual({ 'example.org/founder': 'system:admin' });
    await cluster.api.create(ConfigMap, { metadata: keyNamed('ban-casino') });
    await expect(Shop.client(cluster.api).create('casino', { shelves: [] })).rejects.toThrow('this name is banned');
    const read = async (path: string) => (await fetch(`http://127.0.0.1:${monitoringPort}${path}`)).text();
    for (const path of ['/readyz', '/readyz/controllers']) expect(await read(path)).toBe('ok\n');
    expect(await read('/metrics')).toContain('controller_runtime_reconcile_total{controller="shop",result="success"}');
    await expect(runOperator(shopOperator, { ...options, webhookUrl })).rejects.toThrow('choose another port');
  } finally {
    await running.stop();
  }
  expect((await cluster.api.get(Lease, home))?.spec.holderIdentity).toBe('');
  await tracing.forceFlush();
  const request = spans.getFinishedSpans().find(({ name }) => name === 'patch configmaps');
  const run = spans.getFinishedSpans().find((span) => span.spanContext().spanId === request?.parentSpanContext?.spanId);
  expect([run?.name, run?.attributes.key]).toEqual(['reconcile shop', 'default/books']);
});

it('gives instances that start together one certificate', async () => {
  const key = { ...home, name: 'shops-webhooks' };
  await cluster.api.patch(Secret, key, { type: 'merge', body: { data: null } });
  const urls = [webhookUrl, `https://127.0.0.1:${await freePort()}`];
  const both = await Promise.all(urls.map((url) => runOperator(shopOperator, { ...options, webhookUrl: url })));
  try {
    await Shop.client(cluster.api).create('toys', { shelves: ['a'] });
    expect(both.filter(({ leading }) => leading)).toHaveLength(1);
  } finally {
    for (const one of both) await one.stop();
  }
});

it('keeps its CA through replaced manifests and a deleted Secret, and starts without the Secret', async () => {
  const key = { ...home, name: 'shops-webhooks' };
  await cluster.api.delete(Secret, key);
  const running = await runOperator(shopOperator, { ...options, webhookUrl });
  try {
    const ca = (await cluster.api.get(Secret, key))?.data?.['ca.crt'];
    const hasCa = (object: unknown) => JSON.stringify(object ?? '').includes(`"${ca}"`);
    const holders = [CustomResourceDefinition, Secret, MutatingWebhookConfiguration, ValidatingWebhookConfiguration];
    for (const { type, object } of manifestsOf(shopOperator, { webhookUrl })) {
      if (!holders.some((holder) => holder === type)) continue;
      const at = { namespace: object.metadata.namespace ?? '', name: object.metadata.name ?? '' };
      const { resourceVersion } = (await cluster.api.get(type, at))?.metadata ?? {};
      const replaced = await cluster.api.update(type, {
        ...object,
        metadata: { ...object.metadata, resourceVersion },
      } as never);
      expect(hasCa(replaced)).toBe(false);
      await cluster.waitFor(
        type,
        at,
        (now) => Number(now?.metadata.resourceVersion) > Number(replaced.metadata.resourceVersion) && hasCa(now),
        { timeout: '20s' },
      );
    }
    const { metadata } = (await cluster.api.get(Secret, key)) as Secret;
    await cluster.api.delete(Secret, key);
    await cluster.waitFor(Secret, key, (now) => now?.metadata.uid !== metadata.uid && hasCa(now), { timeout: '20s' });
    await OldShop.client(cluster.api).create('maps', { shelves: 'a' });
  } finally {
    await running.stop();
  }
}, 60_000);

it('tells why it cannot start', async () => {
  const other = defineOperator({ name: 'other', reconcilers: [ShopReconciler] });
  await expect(runOperator(other, options)).rejects.toThrow(
    /other cannot take its Lease: .*apply the operator's manifests/,
  );
  await expect(runOperator(shopOperator, options)).rejects.toThrow('"webhookUrl"');
  await expect(runOperator(other, { ...options, kubeconfig: join(folder, 'none') })).rejects.toThrow(
    'there is no kubeconfig',
  );
});
