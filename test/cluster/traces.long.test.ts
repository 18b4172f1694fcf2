import { Readable } from 'node:stream';
import { inspect } from 'node:util';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { ConfigMap, Deployment, Pod, Secret } from '@orrery/api/objects';
import { withCause } from '@orrery/client';
import { apiv1 } from '@orrery/proto';
import { startCluster, type TestCluster, type TestClusterOptions } from '@orrery/testing';
import { deployment } from '../support/deployment.fixture.ts';
import { OtlpReceiver, type ReceivedSpan } from '../support/otlp-receiver.ts';

const web = { namespace: 'default', name: 'web' };
const [traceId, parentId] = ['4bf92f3577b34da6a3ce929d0e0e4736', '00f067aa0ba902b7'];

let receiver: OtlpReceiver;
beforeEach(async () => {
  receiver = await OtlpReceiver.start();
});
afterEach(() => receiver.stop());

/** The spans of a cluster's whole life. */
async function spansOf(options: TestClusterOptions, act: (cluster: TestCluster) => Promise<unknown>) {
  receiver.spans.length = 0;
  const cluster = await startCluster({ otlpEndpoint: receiver.endpoints.http, ...options });
  await act(cluster).finally(() => cluster.close());
  return receiver.spans.toSorted((one, other) => one.spanId.localeCompare(other.spanId));
}

async function rollOut(cluster: TestCluster): Promise<void> {
  await cluster.api.create(Deployment, deployment('web', 3));
  await cluster.waitFor(Deployment, web, (found) => found?.status.readyReplicas === 3);
}

async function post(cluster: TestCluster, resource: string, object: object, traceParent: string): Promise<void> {
  const { bus, subjects } = await cluster.connect(traceParent);
  const body = Buffer.from(JSON.stringify(object));
  const path = `/api/v1/namespaces/default/${resource}`;
  const request = apiv1.Request.fromPartial({
    method: 'POST',
    path,
    contentType: 'application/json',
    body,
    traceParent,
  });
  const response = bus.requestMany(subjects.api('system:admin'), apiv1.Request.encode(request).finish());
  await cluster.settle(Readable.from(response).toArray());
}

async function runPod(cluster: TestCluster, name: string, traceParent: string): Promise<void> {
  await post(cluster, 'pods', { metadata: { name }, spec: { containers: [{ name, image: 'web:1' }] } }, traceParent);
  await cluster.waitFor(Pod, { namespace: 'default', name }, (pod) => pod?.status.phase === 'Running');
}

const named = (spans: readonly ReceivedSpan[], name: string) => spans.filter((span) => span.name === name);
const tracesIn = (spans: readonly ReceivedSpan[]) => [...new Set(spans.map((span) => span.traceId))];

describe('a traced cluster', () => {
  it.each(['http', 'grpc'] as const)('exports a rollout as one trace over %s, and no heartbeats', async (protocol) => {
    const options = {
      otlpEndpoint: receiver.endpoints[protocol],
      apiServers: 3,
      storageReplicas: 3,
      nodes: 2,
    } as const;
    const spans = await spansOf(options, async (cluster) => {
      await rollOut(cluster);
      await cluster.time.advance(60_000);
    });
    const ids = new Set(spans.map(({ spanId }) => spanId));
    const starts = named(spans, 'start container');
    expect(tracesIn(spans)).toHaveLength(1);
    expect(spans.filter(({ parentSpanId }) => !ids.has(parentSpanId))).toMatchObject([
      { parentSpanId: '', attributes: { 'user.name': 'system:admin', 'http.response.status_code': 201 } },
    ]);
    expect(starts).toHaveLength(3);
    expect(receiver.pathTo(starts[0]).slice(0, 7)).toEqual([
      'apiserver: POST /apis/apps/v1/namespaces/{namespace}/deployments',
      'controller-manager: reconcile deployment-controller',
      'apiserver: POST /apis/apps/v1/namespaces/{namespace}/replicasets',
      'controller-manager: reconcile replicaset-controller',
      'apiserver: POST /api/v1/namespaces/{namespace}/pods',
      'scheduler: schedule pod',
      'apiserver: POST /api/v1/namespaces/{namespace}/pods/{name}/binding',
    ]);
    expect(receiver.pathTo(starts[0]).slice(-2)).toEqual(['kubelet: sync pod', 'kubelet: start container']);
    expect(named(spans, 'txn').map((span) => receiver.pathTo(span).slice(1))).toContainEqual([
      'apiserver: create deployments.apps',
      'storage: txn',
    ]);
    expect(spans.flatMap(({ links }) => links)).not.toEqual([]);
    expect(spans.flatMap(({ links }) => links).filter((link) => !ids.has(link))).toEqual([]);
    expect(spans.filter(({ name }) => /leases|events|nodes/.test(name))).toEqual([]);
  });

  it('gives the same trace for the same seed, at real times, and lives the same history as without tracing', async () => {
    const histories: unknown[] = [];
    const act = async (cluster: TestCluster) => {
      await rollOut(cluster);
      // An entry's hash covers its cause, which has the trace.
      const order = (await cluster.history()).map((line) => line.replace(/ \w+$/, ''));
      histories.push([order, await cluster.api.list(Pod)]);
    };
    const began = BigInt(Date.now() - 1_000) * 1_000_000n;
    const first = await spansOf({ seed: 7 }, act);
    expect(first.length).toBeGreaterThan(30);
    expect(first.filter(({ start }) => start < began)).toEqual([]);
    expect(named(first, 'schedule pod')[0]?.attributes['orrery.cluster_time']).toMatch(/^2026-01-01T/);
    const timeless = (spans: ReceivedSpan[]) => spans.map((span) => ({ ...span, start: 0, end: 0 }));
    expect(timeless(await spansOf({ seed: 7 }, act))).toEqual(timeless(first));
    expect(await spansOf({ seed: 7, otlpEndpoint: undefined }, act)).toEqual([]);
    expect(histories[2]).toEqual(histories[0]);
  });

  it('follows the trace ID, parent and sampled flag of a traceparent', async () => {
    const spans = await spansOf({}, async (cluster) => {
      await runPod(cluster, 'sampled', `00-${traceId}-${parentId}-01`);
      await runPod(cluster, 'unsampled', `00-${'1'.repeat(32)}-${parentId}-00`);
    });
    expect(tracesIn(spans)).toEqual([traceId]);
    expect(spans.filter(({ parentSpanId }) => parentSpanId === parentId)).toHaveLength(1);
    expect(named(spans, 'start container')).toMatchObject([{ attributes: { 'k8s.container.name': 'sampled' } }]);
  });

  it('records only what callers have sampled at a rate of 0', async () => {
    const settings = { apiserver: { tracing: { endpoint: receiver.endpoints.grpc.replace('grpc://', '') } } };
    const spans = await spansOf({ settings }, async (cluster) => {
      await rollOut(cluster);
      await runPod(cluster, 'sampled', `00-${traceId}-${parentId}-01`);
    });
    expect(tracesIn(spans)).toEqual([traceId]);
    expect(named(spans, 'start container')).toHaveLength(1);
  });

  it('takes in the writes of a client that declares its cause but records no spans', async () => {
    const spans = await spansOf({}, async (cluster) => {
      const { metadata } = await cluster.api.create(ConfigMap, { metadata: web });
      const { api } = await cluster.connect('copier');
      const cause = { controller: 'copier', triggers: [Number(metadata.resourceVersion)] };
      await cluster.api.get(ConfigMap, web);
      await cluster.settle(withCause(api, cause).create(Secret, { metadata: web }));
    });
    expect(receiver.pathTo(spans.find(({ attributes }) => attributes['orrery.controller'] === 'copier'))).toEqual([
      'apiserver: POST /api/v1/namespaces/{namespace}/configmaps',
      'apiserver: POST /api/v1/namespaces/{namespace}/secrets',
    ]);
  });

  it("traces pod syncs by the kubelet configuration's tracing alone", async () => {
    const tracing = { endpoint: receiver.endpoints.grpc.replace('grpc://', ''), samplingRatePerMillion: 1_000_000 };
    const spans = await spansOf(
      { otlpEndpoint: undefined, settings: { kubelet: { configuration: { tracing } } } },
      rollOut,
    );
    expect(named(spans, 'start container').map((span) => receiver.pathTo(span))).toEqual(
      Array(3).fill(['kubelet: sync pod', 'kubelet: start container']),
    );
  });

  it('keeps the content of objects out of spans, also where an error quotes it', async () => {
    const spans = await spansOf({}, async (cluster) => {
      await cluster.api.create(Secret, { metadata: web, stringData: { password: 'hunter2' } });
      const invalid = { metadata: { ...web, labels: { password: 'hunter2!' } } };
      await expect(cluster.api.create(Secret, invalid)).rejects.toThrow('hunter2');
    });
    expect(spans.map(({ attributes }) => attributes['http.response.status_code'])).toEqual(
      expect.arrayContaining([201, 422]),
    );
    expect(inspect(spans, { depth: null })).not.toMatch(/hunter2|aHVudGVyMg/);
  });

  it.each(['http', 'grpc'] as const)('works while its %s receiver is down', async (protocol) => {
    await receiver.stop();
    await spansOf({ otlpEndpoint: receiver.endpoints[protocol] }, async (cluster) => {
      await rollOut(cluster);
      expect(cluster.metrics('scheduler-1')).toContain('\norrery_spans_exported_total 0\n');
    });
  });
});
