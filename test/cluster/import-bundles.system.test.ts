import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { crc32, deflateRawSync, gzipSync } from 'node:zlib';
import { afterAll, describe, expect, it } from '@jest/globals';
import { planImport } from '@orrery/control/import';
import { readDumps } from '@orrery/manifests';
import { writeTar } from '@orrery/runtime/tar';
import * as fc from 'fast-check';
import { stringify } from 'yaml';
import { asList, foreignObject, foreignWorkloads, type Json } from '../support/foreign-dump.ts';

type Files = Record<string, string>;

const root = mkdtempSync(join(tmpdir(), 'orrery bundles-'));
afterAll(() => rmSync(root, { recursive: true }));

const inShop = { namespace: 'shop' };
const ofKind = (kind: string) => foreignWorkloads().filter((object) => object.kind === kind);
const widget = foreignObject('example.com/v1', 'Policy', 'one', {}, inShop);
const version = JSON.stringify({ info: { gitVersion: 'v1.35.2+k3s1' } });
const budgets = { apiVersion: 'policy/v1', kind: 'PodDisruptionBudgetList', items: [] };
const supportBundle = {
  'b/analysis.json': '[{"name": "a check"}]',
  'b/cluster-info/cluster_version.json': version,
  'b/cluster-resources/nodes.json': JSON.stringify(ofKind('Node').map(({ apiVersion: _, kind: __, ...rest }) => rest)),
  'b/cluster-resources/pods/shop.json': asList(ofKind('Pod')).replace(/100\.64\.\d+\.\d+/g, '***HIDDEN***'),
  'b/cluster-resources/pod-disruption-budgets/shop.json': JSON.stringify(budgets),
  'b/cluster-resources/custom-resources/policies.example.com/shop.json': JSON.stringify([widget]),
  'b/cluster-resources/pods/logs/shop/db-0/db-previous.log': `${'noise\n'.repeat(9000)}disk full\n`,
  'b/cluster-resources/custom-resources/policies.example.com/shop.yaml': `${stringify([widget])}  ip: ***HIDDEN***\n`,
  'b/cut.json': '{"kind": "Po',
};
const mustGather = {
  'image/etcd_info/member_list.json': '[{"id": 1}]',
  'image/version.json': version,
  'image/cluster-scoped-resources/core/nodes.yaml': stringify({ kind: 'List', items: ofKind('Node') }),
  'image/namespaces/shop/core/pods.yaml': stringify({ kind: 'PodList', items: ofKind('Pod') }),
  'image/namespaces/shop/policy/poddisruptionbudgets.yaml': stringify({ ...budgets, items: null }),
  'image/namespaces/shop/example.com/policies/one.yaml': stringify(widget),
  'image/namespaces/shop/pods/db-0/db/db/logs/previous.log': 'disk full\n',
  'image/cut.json': '{"kind": "Po',
};

function tar(files: Files): Uint8Array {
  return writeTar(Object.entries(files).map(([path, text]) => ({ path, type: 'file', content: Buffer.from(text) })));
}

function zip(files: Files, declaredSize?: number): Uint8Array {
  const short = (...values: number[]) => Buffer.from(Uint16Array.from(values).buffer);
  const long = (...values: number[]) => Buffer.from(Uint32Array.from(values).buffer);
  let [body, directory] = [Buffer.alloc(0), Buffer.alloc(0)];
  for (const [path, text] of Object.entries(files)) {
    const [name, data] = [Buffer.from(path), deflateRawSync(text)];
    const shared = [
      short(20, 0, 8, 0, 0),
      long(crc32(text), data.length, declaredSize ?? text.length),
      short(name.length, 0),
    ];
    directory = Buffer.concat([
      directory,
      long(0x02014b50),
      short(20),
      ...shared,
      short(0, 0, 0),
      long(0, body.length),
      name,
    ]);
    body = Buffer.concat([body, long(0x04034b50), ...shared, name, data]);
  }
  const count = Object.keys(files).length;
  return Buffer.concat([
    body,
    directory,
    long(0x06054b50),
    short(0, 0, count, count),
    long(directory.length, body.length),
    short(0),
  ]);
}

async function imported(input: Files | Uint8Array) {
  const path = join(mkdtempSync(join(root, 'case-')), 'input');
  for (const [name, content] of Object.entries<string | Uint8Array>(
    input instanceof Uint8Array ? { '': input } : input,
  )) {
    mkdirSync(dirname(join(path, name)), { recursive: true });
    writeFileSync(join(path, name), content);
  }
  const dump = await readDumps([path]);
  const { snapshot, report } = planImport(dump.sources, { partial: true }, dump);
  const objects: Json[] = snapshot.objects.map(({ value }) => JSON.parse(Buffer.from(value).toString()));
  return { path, dump, report, first: (kind: string) => objects.find((object) => object.kind === kind) };
}

describe.each([
  ['a support bundle', supportBundle],
  ['a must-gather', mustGather],
])('%s', (_, files: Files) => {
  it.each<[string, Files | Uint8Array]>([
    ['a directory', files],
    ['tar', tar(files)],
    ['tar.gz', gzipSync(tar(files))],
    ['zip', zip(files)],
  ])('imports as %s', async (_, input) => {
    const { dump, report, first } = await imported(input);
    expect(report).toMatchObject({ nodes: 3, pods: 11, kubernetesVersion: '1.35' });
    expect(report.invalid).toEqual([expect.stringContaining('cut.json, document 1: invalid or truncated JSON')]);
    expect(first('CustomResourceDefinition')?.metadata.name).toBe('policies.example.com');
    expect(dump.logs.get('shop/db-0/db')?.previous).toMatch(/^(noise\n){0,400}disk full\n$/);
    expect(report.unanswerable.join()).toContain('placeholder PersistentVolumes, which fit every node');
    expect(report.unanswerable.join()).not.toContain('PodDisruptionBudgets');
  });
});

describe('an archive', () => {
  it('is read or rejected by name, whichever bytes are changed', async () => {
    const files = { 'a.json': JSON.stringify(widget), 'b/logs.txt': 'a line' };
    const path = join(root, 'changed');
    const changes = fc.array(fc.tuple(fc.nat(9999), fc.constantFrom(0, 1, 0x37, 0x80, 0xff), fc.constantFrom(1, 4)), {
      minLength: 1,
      maxLength: 3,
    });
    const property = fc.property(
      fc.constantFrom(zip(files), tar(files), gzipSync(tar(files))),
      changes,
      async (archive, edits) => {
        const bytes = Uint8Array.from(archive);
        for (const [at, value, length] of edits) bytes.fill(value, at % bytes.length, (at % bytes.length) + length);
        writeFileSync(path, bytes);
        await readDumps([path]).catch((error) => {
          expect(error.name).toBe('ManifestError');
          expect(error.cause?.name ?? '').not.toMatch(/TypeError|RangeError/);
        });
      },
    );
    await fc.assert(property, { seed: 1, numRuns: 600 });
  }, 60_000);

  it('writes no file, whatever its paths', async () => {
    const files = { [join(root, 'absolute.json')]: asList(ofKind('Node')), '../up.json': asList(ofKind('Pod')) };
    const { path, report } = await imported(tar(files));
    expect(report).toMatchObject({ nodes: 3, pods: 11 });
    expect([...readdirSync(root), ...readdirSync(dirname(path))].filter((name) => name.endsWith('.json'))).toEqual([]);
  });

  it.each([
    ['a cut tar', tar(supportBundle).subarray(0, 3000), /damaged|cut off/],
    ['a cut gzip', gzipSync(tar(supportBundle)).subarray(0, 1000), /unexpected end/],
    ['a cut zip', zip(supportBundle).subarray(0, 1000), /cut off/],
    ['a file above the limit', zip({ 'a.json': '{}' }, 2 ** 30), /a.json: the file is larger than 500 MiB/],
    ['a total above the limit', zip({ a: '', b: '', c: '', d: '', e: '' }, 4e9), /more than 16 GiB/],
    ['an understated size', zip({ 'a.json': ' '.repeat(1e6) }, 10), /declared size/],
    ['no objects', tar({ 'a.json': '{}' }), /no objects to import/],
  ])('is rejected for %s', (_, bytes, message) => expect(imported(bytes)).rejects.toThrow(message));
});

it('the objects of an old cluster are converted, for the nearest served version', async () => {
  const backend = { serviceName: 'web', servicePort: 80 };
  const objects = [
    foreignObject('v1', 'Node', 'old', { status: { nodeInfo: { kubeletVersion: 'v1.18.3' } } }),
    foreignObject('v1', 'Service', 'web', { spec: { clusterIP: '10.0.0.9', ports: [{ port: 80 }] } }, inShop),
    foreignObject(
      'extensions/v1beta1',
      'Ingress',
      'web',
      { spec: { rules: [{ http: { paths: [{ backend }] } }] } },
      inShop,
    ),
    foreignObject('policy/v1beta1', 'PodDisruptionBudget', 'none', { spec: { minAvailable: 1, selector: {} } }, inShop),
  ];
  const { report, first } = await imported(gzipSync(asList(objects)));
  expect(report).toMatchObject({ sourceVersion: '1.18', kubernetesVersion: '1.33', invalid: [] });
  expect(first('Service')?.spec.clusterIPs).toEqual(['10.0.0.9']);
  expect(first('Ingress')?.spec.rules[0].http.paths[0].backend.service).toEqual({ name: 'web', port: { number: 80 } });
  expect(first('PodDisruptionBudget')?.spec).toEqual({ minAvailable: 1 });
});

it('a quota that the input lacks is rebuilt from its rejection, and missing PDBs are reported', async () => {
  const message = 'pods "a" is forbidden: exceeded quota: team, requested: pods=1, used: pods=11, limited: pods=11';
  const status = { conditions: [{ type: 'ReplicaFailure', status: 'True', reason: 'FailedCreate', message }] };
  const objects = foreignWorkloads().map((object) => (object.kind === 'ReplicaSet' ? { ...object, status } : object));
  const { report, first } = await imported(Buffer.from(asList(objects)));
  expect(first('ResourceQuota')).toMatchObject({ metadata: { name: 'team' }, spec: { hard: { pods: '11' } } });
  expect(report.unanswerable).toContain('whether a drain or an eviction is allowed: no PodDisruptionBudgets');
});

it('a workload without its pods gets a node, and is reported', async () => {
  const { report } = await imported(Buffer.from(asList(ofKind('StatefulSet'))));
  expect(report.nodes).toBe(1);
  expect(report.unanswerable[0]).toContain('whether the pods of StatefulSet shop/db are healthy');
});
