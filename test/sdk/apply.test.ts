import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { type ApiObject, ConfigMap, isInvalid, Pod, resourceType } from '@orrery/api';
import { type ManifestError, startCluster, type TestCluster } from '@orrery/testing';

const root = mkdtempSync(join(tmpdir(), 'orrery-test-apply-'));
let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster();
});
afterAll(async () => {
  await cluster.close();
  rmSync(root, { recursive: true });
});

function directoryWith(files: Record<string, string | Uint8Array>): string {
  const directory = mkdtempSync(join(root, 'manifests-'));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), content);
  }
  return directory;
}

const configMap = (name: string) => `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\n`;
const crd = (kind: string, plural = `${kind.toLowerCase()}s`) => `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: ${plural}.example.org }
spec:
  group: example.org
  names: { kind: ${kind}, plural: ${plural} }
  scope: Namespaced
  versions:
    - { name: v1, served: true, storage: true, schema: { openAPIV3Schema: &any { type: object, x-kubernetes-preserve-unknown-fields: true } } }
    - { name: v1beta1, served: true, storage: false, schema: { openAPIV3Schema: *any } }
`;
const namesOf = (objects: ApiObject[]) => objects.map(({ metadata }) => metadata.name);

describe('cluster.apply', () => {
  it('applies a directory whose objects precede their CRD, namespace and service account', async () => {
    const directory = directoryWith({
      'a.yml': 'apiVersion: example.org/v1beta1\nkind: Gear\nmetadata: { name: small, namespace: works }\nteeth: 12\n',
      'b.json': JSON.stringify({
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: { name: 'turner', namespace: 'works' },
        spec: { serviceAccountName: 'worker', containers: [{ name: 'main', image: 'turner' }] },
      }),
      'bases/gear.yaml': crd('Gear'),
      'z.yaml': `apiVersion: v1\nkind: ServiceAccount\nmetadata: { name: worker, namespace: works }
---\napiVersion: v1\nkind: Namespace\nmetadata: { name: works }\n`,
      'README.md': 'no manifest',
      '.hidden/x.yaml': 'no manifest',
    });
    const applied = await cluster.apply(directory);
    expect(namesOf(applied)).toEqual(['small', 'turner', 'gears.example.org', 'worker', 'works']);
    expect(applied[0]).toMatchObject({ apiVersion: 'example.org/v1beta1', teeth: 12 });
    await cluster.waitFor(Pod, { namespace: 'works', name: 'turner' }, (pod) => pod?.status.phase === 'Running');
  });

  it('creates a pod in a namespace of the same call', async () => {
    const spec = { containers: [{ name: 'main', image: 'web' }] };
    const [pod] = await cluster.apply([
      { apiVersion: 'v1', kind: 'Pod', metadata: { namespace: 'fresh', generateName: 'web-' }, spec },
      { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'fresh' } },
    ]);
    expect(pod).toMatchObject({ metadata: { name: expect.stringMatching(/^web-./) } });
  });

  it('takes text, bytes, URLs, objects and lists, in one array', async () => {
    const utf16 = Buffer.from(`\uFEFF${configMap('utf-16').replaceAll('\n', '\r\n')}`, 'utf16le');
    const applied = await cluster.apply(
      [
        `---\n# Source: empty.yaml\n---\n${configMap('first')}---\n${configMap('second')}---\n`,
        Buffer.from(configMap('bytes')),
        pathToFileURL(join(directoryWith({ 'one file.txt': utf16 }), 'one file.txt')),
        '{"apiVersion":"v1","kind":"ConfigMapList","items":[{"metadata":{"name":"item"}}]}',
        {
          apiVersion: 'v1',
          kind: 'List',
          items: [{ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'object' } }],
        },
      ],
      { namespace: 'kube-public' },
    );
    expect(namesOf(applied)).toEqual(['first', 'second', 'bytes', 'utf-16', 'item', 'object']);
    expect(applied.every(({ metadata }) => metadata.namespace === 'kube-public')).toBe(true);
  });

  it('updates an object, and removes the fields that the manifest no longer has', async () => {
    await cluster.apply(`${configMap('changing')}data: { a: "1", b: "2" }`);
    await cluster.apply(`${configMap('changing')}data: { a: "3" }`);
    expect((await cluster.api.get(ConfigMap, { namespace: 'default', name: 'changing' }))?.data).toEqual({ a: '3' });
  });

  it('takes an object as the API server returned it', async () => {
    const exported = await cluster.apply(`${configMap('exported')}data: { a: "1" }`);
    await cluster.api.delete(ConfigMap, { namespace: 'default', name: 'exported' });
    expect(await cluster.apply(exported)).toMatchObject([{ data: { a: '1' } }]);
  });

  it("follows a kustomization that only lists resources, as kubebuilder's config/crd", async () => {
    const directory = directoryWith({
      'kustomization.yaml': 'resources:\n- bases/listed.yaml\npatches:\n# - path: patches/webhook.yaml\n',
      'kustomizeconfig.yaml': 'nameReference: []',
      'bases/listed.yaml': configMap('listed'),
      'patches/webhook.yaml': configMap('unlisted'),
    });
    expect(namesOf(await cluster.apply(directory))).toEqual(['listed']);
  });

  it('waits for a CRD in real time', async () => {
    const real = await startCluster({ time: 'real', services: ['storage', 'apiserver'] });
    try {
      await real.apply(crd('Cog'));
      expect((await real.api.list(resourceType('example.org', 'v1', 'cogs'))).items).toEqual([]);
    } finally {
      await real.close();
    }
  });
});

describe('an error of cluster.apply', () => {
  const second = (text: string) => ({ 'all.yaml': `${configMap('good')}---\n${text}` });

  it.each([
    [second('a: 1\n b: 2\n'), 'all.yaml: yaml: line 6'],
    [second('metadata: { name: x }'), 'all.yaml:6, document 2: apiVersion and kind not set'],
    [second('- a'), 'document 2: expected an object with apiVersion and kind, not an array'],
    [second('apiVersion: v1\nkind: List\nitems: [{ apiVersion: v1, kind: Pod }]'), 'items[0]: metadata.name not set'],
    [second(configMap('123')), 'metadata.name must be a string, not a number'],
    [second(`${configMap('x')}date: {}`), /all.yaml:6, document 2: ConfigMap x: .*\.date: field not declared/],
    [second('{ apiVersion: a.io/v1, kind: Nut, metadata: { name: x } }'), '"a.io/v1"; apply its CRD first'],
    [second('{ apiVersion: batch/v1beta1, kind: CronJob, metadata: { name: x } }'), 'serves CronJob in batch/v1'],
    [second('{ apiVersion: v1, kind: deployment, metadata: { name: x } }'), 'serves Deployment in apps/v1'],
    [second(`${configMap('x')}  namespace: absent`), 'ConfigMap absent/x: namespaces "absent" not found'],
    [{ 'a.yaml': crd('Twin'), 'b.yaml': crd('Twin', 'twins2') }, /b.yaml:1, .* names are not accepted/],
    [{ 'notes.txt': '' }, 'no objects to apply'],
    [{ 'Chart.yaml': 'name: web' }, 'helm template'],
    [{ 'kustomization.yaml': 'namePrefix: my-' }, '"namePrefix" needs kustomize'],
    [{ 'kustomization.yaml': 'resources: [.]' }, 'includes itself'],
    [{ 'kustomization.yaml': 'resources: [gone.yaml]' }, 'gone.yaml: no such file or directory'],
    [{ 'kustomization.yaml': 'resources: ["https://example.org/a.yaml"]' }, 'URLs are not fetched'],
  ])('names the place and the cause: %#', async (files: Record<string, string>, message) => {
    await expect(cluster.apply(directoryWith(files))).rejects.toThrow(message);
  });

  it("has the API server's error as its cause", async () => {
    const error = await cluster.apply(configMap('Not_A_Name')).catch((thrown: ManifestError) => thrown);
    expect(error).toMatchObject({ name: 'ManifestError', origin: 'text:1, document 1' });
    expect(isInvalid((error as ManifestError).cause)).toBe(true);
  });

  it('comes before anything is applied where a file cannot be read', async () => {
    await expect(cluster.apply([configMap('early'), 'no/such.yaml'])).rejects.toThrow(`directory in ${process.cwd()}`);
    expect(await cluster.api.get(ConfigMap, { namespace: 'default', name: 'early' })).toBeUndefined();
  });

  it('refuses a second path in the place of the options', async () => {
    await expect(cluster.apply('a.yaml', 'b.yaml' as never)).rejects.toThrow('pass several manifests as one array');
  });
});
