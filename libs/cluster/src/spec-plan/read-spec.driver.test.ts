import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { UsageError } from '../cluster-plan/usage-error.ts';
import { checkModes } from '../modes/fit-to-mode.ts';
import { fieldEntries } from '../spec/spec-fields.ts';
import { flagsOfSpec, specOfFlags } from '../spec/spec-flags.ts';
import { selfContained } from '../spec-files/file-contents.driver.ts';
import { readSpec, writtenSpec } from './read-spec.driver.ts';
import { shapeOf } from './shape-of.ts';

const directory = mkdtempSync(join(tmpdir(), 'orrery-spec-'));
const file = join(directory, 'orrery.yaml');
const header = 'apiVersion: orrery.dev/v1alpha1\nkind: Cluster\n';
afterAll(() => rmSync(directory, { recursive: true }));

function read(content: string | Buffer) {
  writeFileSync(file, content);
  return readSpec(file);
}

describe('a specification in a file', () => {
  const text = `${header}kubernetesVersion: 1.35\ncontrolApi: off\nwithout: [dashboard]\nnodes:\n`;

  it.each<[string, string | Buffer]>([
    ['YAML', text],
    ['UTF-16 with CRLF', Buffer.from(`\uFEFF${text.replaceAll('\n', '\r\n')}`, 'utf16le')],
    [
      'JSON',
      '{"apiVersion": "orrery.dev/v1alpha1", "kind": "Cluster", "kubernetesVersion": "v1.35.2", "controlApi": false, "without": ["dashboard"]}',
    ],
  ])('is the same as %s', (_form, content) => {
    expect(read(content).spec).toEqual({ kubernetesVersion: '1.35', controlApi: false, without: ['dashboard'] });
  });

  it('names paths from its own directory, also within the documents that it contains', () => {
    const { spec } = read(`${header}userServices: [a.js]\nkubeletConfig: {staticPodPath: pods}`);
    expect(spec).toEqual({
      userServices: [join(directory, 'a.js')],
      kubeletConfig: { staticPodPath: join(directory, 'pods') },
    });
  });

  it.each([
    ['# none\nnodez: 2', ':4: unknown field "nodez"; did you mean "nodes"'],
    ['kubernetes-version: "1.35"', ':3: unknown field "kubernetes-version"; did you mean "kubernetesVersion"?'],
    ['containerRuntimeEndpoint: /a.sock', 'did you mean "runtimeSocket"?'],
    ['bus: memory\nnodes: two', ':4: nodes must be a whole number, not "two"'],
    ['nodes: 2.5', ':3: nodes must be a whole number from 1 to 250, not "2.5"'],
    ['without: dashboard', ':3: without must be a list of strings'],
    ['topology: dual', ':3: topology must be single or ha, not "dual"'],
    ['otlpEndpoint: localhost:4318', /:3: .*must be a URL/],
    ['auditPolicy: absent.yaml', /:3: .*absent.yaml cannot be read/],
    ['bus: memory\nkubeletConfig:\n  maxPods: many', /:4: .*maxPods/],
    ['schedulerConfig: {kind: Policy}', /:3: .*Policy/],
    ['nodes: 1\nnodes: 2', 'line 4: nodes is given twice'],
    ['---\nkind: Cluster', 'must contain one YAML document'],
  ])('with %j is rejected with the place', (fields, message) => {
    expect(() => read(header + fields)).toThrow(message);
  });

  it.each([
    ['', 'must begin with "apiVersion: orrery.dev/v1" and "kind: Cluster"'],
    [
      'kind: Cluster\napiVersion: orrery.dev/v2',
      ':2: apiVersion must be orrery.dev/v1 or orrery.dev/v1alpha1, not "orrery.dev/v2"',
    ],
    ['kind: Cluster\napiVersion: kind.x-k8s.io/v1alpha4', "orrery kind reads kind's files"],
  ])('that is only %j is rejected', (content, message) => {
    expect(() => read(content)).toThrow(message);
  });

  it('does not repeat a secret that has the wrong type', () => {
    expect(() => read(`${header}tokenAuthFile: [hunter2]`)).toThrow(/tokenAuthFile must be a path, or \{text: …\}$/);
  });

  it('has the line of a field that a mode rejects, unless a flag has set it', () => {
    const { spec, locating } = read(`${header}bus: memory\nprocesses: true`);
    expect(() => locating({}, () => checkModes(spec))).toThrow(/:4: processes: --bus memory and --processes exclude/);
    expect(() => locating({ processes: true }, () => checkModes(spec))).toThrow(/^--bus memory/);
  });
});

it('any value of a field is rejected as a usage error, or survives the way through its flag', async () => {
  const words = fc.constantFrom(
    '1',
    '3',
    'ha',
    'none',
    '1.35',
    '2Gi',
    '5m',
    'a=b',
    '80:80',
    'http://a',
    '/a:/b',
    ',',
    '',
  );
  const values = fc.oneof(words, fc.array(words), fc.nat(6), fc.boolean(), fc.jsonValue());
  const fields = fieldEntries.filter(([, { kind }]) => !kind.file).map(([field]) => field);
  const saysSomething = ([, value]: [string, unknown]) => !['false', '[]', '{}'].includes(JSON.stringify(value));
  const said = (spec: object) => Object.entries(spec).filter(saysSomething);
  await fc.assert(
    fc.property(fc.constantFrom(...fields), values, (field, value) => {
      let spec: object;
      try {
        spec = writtenSpec({ [field]: value }, directory, () => 'here').spec;
      } catch (error) {
        return expect(error).toBeInstanceOf(UsageError);
      }
      expect(said(specOfFlags(flagsOfSpec(spec)))).toEqual(said(spec));
    }),
    { numRuns: 1000 },
  );
});

it('a self-contained specification plans the same cluster after its files are gone', () => {
  const files = join(directory, 'files');
  mkdirSync(join(files, 'plugins'), { recursive: true });
  const write = (name: string, content: string) => writeFileSync(join(files, name), content);
  write(
    'admission.yaml',
    'apiVersion: apiserver.config.k8s.io/v1\nkind: AdmissionConfiguration\nplugins: [{name: PodSecurity, path: plugins/pods.yaml}]',
  );
  write(
    'plugins/pods.yaml',
    'apiVersion: pod-security.admission.config.k8s.io/v1\nkind: PodSecurityConfiguration\ndefaults: {enforce: restricted}',
  );
  write('kubelet.yaml', 'maxPods: 7\nstaticPodPath: static');
  write('tokens.csv', 'abc,ada,1\n');
  const spec = {
    admissionControlConfigFile: 'admission.yaml',
    kubeletConfig: 'kubelet.yaml',
    tokenAuthFile: 'tokens.csv',
  };
  const contained = JSON.parse(JSON.stringify(selfContained(spec, files)));
  rmSync(files, { recursive: true });

  expect(shapeOf(contained)).toMatchObject({
    kubeletConfiguration: { maxPods: 7, staticPodPath: join(files, 'static') },
    api: {
      admission: { configuration: { PodSecurity: { defaults: { enforce: 'restricted' } } } },
      authentication: { tokenFile: { content: 'abc,ada,1\n' } },
    },
  });
  expect(() => selfContained(spec, files)).toThrow(/--kubelet-config: .*kubelet.yaml cannot be read/);
});
