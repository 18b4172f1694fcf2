import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, describe, expect, it, jest } from '@jest/globals';
import { Node, Pod, Secret, Service } from '@orrery/api';
import { ClusterSnapshot, type ImportOptions, type TestCluster } from '@orrery/testing';
import * as fc from 'fast-check';
import { stringify } from 'yaml';
import { repetitions } from '../../tools/test/variations.ts';
import { asList, foreignObject, foreignWorkloads, type Json, nodeName } from '../support/foreign-dump.ts';
import { startQuietCluster } from '../support/quiet-cluster.ts';

jest.setTimeout(120_000);

const directory = mkdtempSync(join(tmpdir(), 'orrery-import-'));
let cluster: TestCluster;
afterEach(() => cluster?.close());
afterAll(() => rmSync(directory, { recursive: true }));

function imported(content: Json[] | string | Buffer, options?: ImportOptions) {
  writeFileSync(join(directory, 'dump'), Array.isArray(content) ? asList(content) : content);
  return ClusterSnapshot.fromDump(join(directory, 'dump'), options);
}
const textOf = (snapshot: ClusterSnapshot) => Buffer.from(snapshot.toBytes()).toString();
const factsOf = (pods: Json[]) =>
  pods
    .map(({ metadata, spec, status: { podIP, containerStatuses } }) => {
      const [{ ready, restartCount, state, containerID }] = containerStatuses;
      return [metadata.name, metadata.uid, spec.nodeName, podIP, ready, restartCount, state, containerID.slice(-64)];
    })
    .sort();
const podsIn = (objects: Json[]) => objects.filter(({ kind }) => kind === 'Pod');
const shopPods = async (): Promise<Json[]> => (await cluster.api.list(Pod, { namespace: 'shop' })).items;
const inShop = { namespace: 'shop' };

describe('an imported cluster', () => {
  it('moves and restarts no pod, and keeps the shapes of its nodes', async () => {
    const objects = foreignWorkloads();
    cluster = await startQuietCluster({ from: imported(objects) });
    await cluster.time.advance('15m');

    const pods = await shopPods();
    expect(factsOf(pods)).toEqual(factsOf(podsIn(objects)));
    const unmanaged = pods.filter(({ status }) => status.hostIP === undefined).map(({ metadata }) => metadata.name);
    expect(unmanaged).toEqual(['static']);
    const { metadata, status } = (await cluster.api.get(Node, { namespace: '', name: nodeName(1) })) as Json;
    expect(metadata.labels).toMatchObject(objects[1]?.metadata.labels);
    expect(status.allocatable).toEqual(objects[1]?.status.allocatable);
    expect(status.nodeInfo).toMatchObject(objects[1]?.status.nodeInfo);
    expect(status.conditions.find(({ type }: Json) => type === 'Ready').lastHeartbeatTime).toMatch(/^2031-05-01T10:1/);
  });

  it.each([['Node'], ['ReplicaSet, StatefulSet, DaemonSet']])(
    'keeps its pods and their owners without any %s',
    async (kinds) => {
      const objects = foreignWorkloads().filter(({ kind }) => !kinds.includes(kind));
      cluster = await startQuietCluster({ from: imported(objects) });
      await cluster.time.advance('2m');
      expect(factsOf(await shopPods())).toEqual(factsOf(podsIn(objects)));
      expect((await shopPods()).filter(({ metadata }) => !metadata.ownerReferences)).toEqual([]);
    },
  );

  it('replaces the pods of a lost node, from placeholders for what the dump lacks', async () => {
    cluster = await startQuietCluster({ from: imported(foreignWorkloads()) });
    await cluster.api.delete(Pod, { ...inShop, name: 'db-0' });
    await cluster.crash(`kubelet-${nodeName(2)}`);
    await cluster.time.advance('1m');
    await cluster.api.delete(Node, { namespace: '', name: nodeName(2) });
    await cluster.time.advance('3m');

    const pods = await shopPods();
    const web = pods.filter(({ metadata }) => metadata.labels?.app === 'web0');
    expect(web.map(({ status }) => status.containerStatuses[0].ready)).toEqual(Array(6).fill(true));
    expect(pods.map(({ spec }) => spec.nodeName)).not.toContain(nodeName(2));
    const [db] = pods.find(({ metadata }) => metadata.name === 'db-0')?.status.containerStatuses ?? [];
    expect(db.lastState.terminated.exitCode).toBe(1);
  });

  it('holds the node ports of its Services, and a restore frees those of others at once', async () => {
    cluster = await startQuietCluster({ from: imported(foreignWorkloads()) });
    const create = (nodePort: number) =>
      cluster.api.create(Service, {
        metadata: { ...inShop, name: 'other' },
        spec: { type: 'NodePort', ports: [{ port: 80, nodePort }] },
      });
    await expect(create(30080)).rejects.toThrow('provided port is already allocated');
    const snapshot = await cluster.snapshot();
    await create(30081);
    await cluster.restore(snapshot);
    expect((await create(30081)).spec.ports?.[0]?.nodePort).toBe(30081);
  });

  it('masks the values of environment variables unless asked, and no workload rolls out for that', async () => {
    const env = [{ name: 'PASSWORD', value: 'hunter2' }];
    const objects: Json[] = JSON.parse(JSON.stringify(foreignWorkloads()), (key, value) =>
      key === 'containers' ? value.map((container: Json) => ({ ...container, env })) : value,
    );
    const deployment = objects.find(({ kind }) => kind === 'Deployment') as Json;
    deployment.metadata.annotations = { ...deployment.metadata.annotations, applied: JSON.stringify(deployment) };
    expect(textOf(imported(objects, { keepEnv: true }))).toContain('hunter2');
    expect(textOf(imported(objects))).not.toContain('hunter2');

    cluster = await startQuietCluster({ from: imported(objects) });
    await cluster.time.advance('1m');
    const pods = await shopPods();
    expect(factsOf(pods)).toEqual(factsOf(podsIn(objects)));
    expect(pods[0]?.spec.containers[0]?.env).toEqual([{ name: 'PASSWORD', value: '(masked 1)' }]);
  });

  it('has no values of Secrets and no webhooks, unless asked', async () => {
    const data = { token: btoa('hunter2') };
    const annotations = { 'kubectl.kubernetes.io/last-applied-configuration': '{"stringData":{"token":"former"}}' };
    const webhook = { name: 'a.example.com', sideEffects: 'None', admissionReviewVersions: ['v1'] };
    const objects = [
      ...foreignWorkloads(),
      foreignObject('v1', 'Secret', 'login', { data }, { ...inShop, annotations: { ...annotations, a: 'is hunter2' } }),
      foreignObject('admissionregistration.k8s.io/v1', 'ValidatingWebhookConfiguration', 'policy', {
        webhooks: [{ ...webhook, clientConfig: { url: 'https://127.0.0.1:9/policy' } }],
      }),
    ];
    expect(textOf(imported(objects))).not.toMatch(new RegExp(`hunter2|former|${data.token}|127.0.0.1:9`));
    expect(textOf(imported(objects, { keepSecrets: true }))).toContain(data.token);
    expect(textOf(imported(objects, { keepWebhooks: true }))).toContain('127.0.0.1:9/policy');
    cluster = await startQuietCluster({ from: imported(objects) });
    expect((await cluster.api.get(Secret, { ...inShop, name: 'login' }))?.data).toEqual({ token: btoa('placeholder') });
  });
});

describe('the input of an import', () => {
  const objects = foreignWorkloads();
  const lists = [...Map.groupBy(objects, ({ kind }) => kind).values()].map((items) => ({
    ...{ apiVersion: items[0]?.apiVersion, kind: `${items[0]?.kind}List` },
    items: items.map(({ apiVersion: _, kind: __, ...item }) => item),
  }));
  /** Without the record of what the input covered, which typed lists tell more exactly. */
  const keyed = ({ content }: ClusterSnapshot) =>
    Object.fromEntries(
      content.objects
        .filter(({ key }) => !key.endsWith('/kube-system'))
        .map(({ key, value }) => [key, JSON.parse(Buffer.from(value).toString())]),
    );
  const logs = '==== START logs for container a of pod b/c ====\n{"kind": "x"}\n\0==== END logs for container a ====\n';
  const yaml = stringify({ apiVersion: 'v1', kind: 'List', items: objects });

  it.each([
    ['YAML', yaml],
    ['YAML with CRLF in UTF-16', Buffer.from(`\uFEFF${yaml.replaceAll('\n', '\r\n')}`, 'utf16le')],
    ['JSON with a byte order mark', `\uFEFF${asList(objects)}`],
    ['JSON lines', objects.map((object) => JSON.stringify(object)).join('\n')],
    ['kubectl cluster-info dump', lists.map((list) => `${JSON.stringify(list, undefined, 4)}\n${logs}`).join('')],
  ])('may be %s', (_, content) => {
    expect(keyed(imported(content))).toEqual(keyed(imported(objects)));
  });

  it('may be the directory of kubectl cluster-info dump', () => {
    mkdirSync(join(directory, 'directory/shop/pod'), { recursive: true });
    for (const list of lists) writeFileSync(join(directory, `directory/shop/${list.kind}.json`), JSON.stringify(list));
    writeFileSync(join(directory, 'directory/shop/pod/logs.txt'), logs);
    expect(keyed(ClusterSnapshot.fromDump(join(directory, 'directory')))).toEqual(keyed(imported(objects)));
  });

  const [pod = {}] = podsIn(objects);
  const widget = foreignObject('example.com/v1', 'Widget', 'one');
  it.each([
    [
      'an unknown built-in kind',
      [...objects, { ...widget, apiVersion: 'apps/v1' }],
      /Widget one: unknown kind in apps/,
    ],
    ['a manifest', [...objects, { ...pod, metadata: { name: 'a' } }], /no uid: .* use kubectl apply/],
    ['a path as uid', [...objects, { ...pod, metadata: { ...pod.metadata, uid: '../a' } }], /metadata.uid has/],
    ['a path as name', [...objects, foreignObject('v1', 'Node', '../a')], /metadata.name: Invalid value/],
    ['a wrong type', [...objects, { ...pod, spec: { containers: 1 } }], /cannot unmarshal number/],
  ])('is rejected with %s, unless partial', (_, content, message) => {
    expect(() => imported(content)).toThrow(message);
    expect(Object.keys(keyed(imported(content, { partial: true })))).toContain('/registry/core/pods/shop/db-0');
  });

  it('may have a count beyond 32 bits, as older releases stored them', () => {
    const budget = foreignObject(
      'policy/v1',
      'PodDisruptionBudget',
      'wide',
      {
        spec: { maxUnavailable: 2 ** 40 },
      },
      { namespace: 'shop' },
    );
    expect(keyed(imported([...objects, budget]))['/registry/policy/poddisruptionbudgets/shop/wide']).toMatchObject({
      spec: { maxUnavailable: 2 ** 31 - 1 },
    });
  });

  it('may have custom resources beside their CRD', async () => {
    const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
    const definition = foreignObject('apiextensions.k8s.io/v1', 'CustomResourceDefinition', 'widgets.example.com', {
      spec: {
        ...{ group: 'example.com', scope: 'Cluster', names: { kind: 'Widget', plural: 'widgets' } },
        versions: [{ name: 'v1', served: true, storage: true, schema }],
      },
      status: { storedVersions: ['v1'] },
    });
    cluster = await startQuietCluster({ from: imported([{ ...widget, status: { size: 3 } }, definition]) });
    await cluster.settle();
    const type = { group: 'example.com', version: 'v1', resource: 'widgets' };
    const found = await cluster.api.get(type, { namespace: '', name: 'one' });
    expect(found).toMatchObject({ metadata: { uid: widget.metadata.uid }, status: { size: 3 } });
  });

  it('is imported or rejected by name, however it is cut or changed', async () => {
    const text = asList(objects.slice(2, 6));
    const pieces = fc.constantFrom('', 'null', '[]', '{}', '7', '"x"', '\n{', '==== START logs for ');
    const values = [...text.matchAll(/(?<=: )("[^"]*"|\d+|\{\})/g)];
    await fc.assert(
      fc.property(fc.constantFrom(...values), pieces, fc.boolean(), ({ 0: value, index }, piece, partial) => {
        try {
          imported(text.slice(0, index) + piece + text.slice(index + value.length), { partial });
        } catch (error) {
          expect((error as Error).stack).toMatch(/^(Manifest|Import)Error/);
        }
      }),
      { seed: 1, numRuns: repetitions(150, 1000) },
    );
  });
});
