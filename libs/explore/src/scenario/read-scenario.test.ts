import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import type { DeployOptions } from './read-deployment.driver.ts';
import { readScenario, type ScenarioInput } from './read-scenario.driver.ts';

const version = (name: string) => ({
  name,
  storage: name === 'v1',
  schema: {
    openAPIV3Schema: { properties: { spec: { properties: { tls: {} }, required: name === 'v3' ? ['text'] : [] } } },
  },
});
const crd = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'notes.example.com' },
  spec: {
    group: 'example.com',
    names: { kind: 'Note' },
    scope: 'Namespaced',
    versions: ['v1', 'v2', 'v3'].map(version),
  },
};
const note = (name = 'v1', spec: object | null = { text: 'a' }) => ({
  apiVersion: `example.com/${name}`,
  kind: 'Note',
  metadata: { name: 'a' },
  spec,
});
const deployment = (container = {}, name = 'notes') => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name, namespace: 'system' },
  spec: { template: { spec: { containers: [{ name: 'main', ...container }] } } },
});
const rbac = { apiVersion: 'rbac.authorization.k8s.io/v1', metadata: { name: 'notes', namespace: 'team' } };
const role = (kind: string) => [
  { ...rbac, kind, rules: [{ apiGroups: ['example.com'], verbs: ['watch'] }] },
  {
    ...rbac,
    kind: `${kind}Binding`,
    roleRef: { kind, name: 'notes' },
    subjects: [{ kind: 'ServiceAccount', namespace: 'system', name: 'default' }],
  },
];

const origin = process.cwd();
let project: string;
beforeEach(() => {
  project = mkdtempSync(join(tmpdir(), 'orrery-project-'));
  process.chdir(project);
  write('config/crd/bases/notes.yaml', crd);
  write('config/samples/notes.yaml', note());
  deploy(deployment());
});
afterEach(() => {
  process.chdir(origin);
  rmSync(project, { recursive: true });
});

function write(path: string, ...objects: object[]): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, objects.map((object) => JSON.stringify(object)).join('\n---\n'));
}

function deploy(...objects: object[]): void {
  write('config/default/all.yaml', crd, ...objects);
}

function read(input: Partial<ScenarioInput> = {}, options: Partial<DeployOptions> = {}) {
  const chart = { values: [], set: [], kubernetesVersion: '1.36' };
  return readScenario({
    command: [process.execPath],
    timing: { quietPeriod: 1, requeueWait: 1, timeout: 1 },
    manifests: [],
    stepsFile: undefined,
    replayFile: undefined,
    deploy: { isRequired: false, paths: [], named: undefined, mode: 'plain', operands: [], ...chart, ...options },
    ...input,
  });
}

it.each<[string, Partial<ScenarioInput>, () => void]>([
  ['its command has arguments', { command: ['go', 'run', './cmd'] }, () => {}],
  ['the steps file sets env', { stepsFile: 'steps.yaml' }, () => write('steps.yaml', { env: { A: '{port}' } })],
  ['would override your PATH', { inheritedVariables: ['PATH'] }, () => deploy(deployment({ env: [{ name: 'PATH' }] }))],
  ['no Deployment', {}, () => deploy()],
  ['is malformed', {}, () => deploy(deployment({ env: { A: 'b' } }))],
  [
    'does not watch the namespace default',
    { replayFile: 'plan.json' },
    () => {
      deploy(deployment(), ...role('Role'));
      write('plan.json', { chances: [{ target: 'create configmaps in default' }] });
    },
  ],
])('stays on the host, and says "%s"', async (reason, input, arrange) => {
  arrange();
  expect(await read(input)).toMatchObject({ deployed: undefined, notes: [expect.stringContaining(reason)] });
});

it('takes the CRDs from config/crd/bases if the deployment has none', async () => {
  write('config/default/all.yaml', deployment());
  const { deployed, steps } = await read();
  expect(deployed).toBeDefined();
  expect(steps[0]?.objects).toMatchObject([{ kind: 'Note' }]);
});

it('leaves a Deployment of --manifests simulated', async () => {
  expect((await read({ manifests: ['config/default', 'config/samples'] })).deployed).toBeUndefined();
});

it.each([
  ['team', [deployment(), ...role('Role')]],
  [undefined, [deployment(), ...role('Role'), ...role('ClusterRole')]],
  ['a', [deployment({ env: [{ name: 'WATCH_NAMESPACES', value: 'a,b' }] })]],
  ['b', [deployment({ args: ['--watch-namespace', '$(OWN)'], env: [{ name: 'OWN', value: 'b' }] })]],
])('puts samples into the namespace %s', async (namespace, objects) => {
  deploy(...objects);
  expect((await read()).steps[0]?.objects.map(({ metadata }) => metadata.namespace)).toEqual([namespace]);
});

it('keeps the filled-in one of the samples of an object without its nulls, and names the others', async () => {
  write('config/samples/notes.yaml', note('v1', null), note('v2', { text: 'a', tls: null }), note('v3', null));
  const { steps, notes } = await read({ deploy: undefined });
  expect(steps[0]?.objects).toEqual([note('v2')]);
  expect(notes.join()).toMatch(/document 1: it is the same object .*document 3: its spec is empty, and needs text/);
});

it('picks the operator among Deployments, or asks for its name', async () => {
  deploy(deployment({}, 'notes-webhook'), deployment());
  expect((await read()).deployed?.name).toBe('notes');
  deploy(deployment({}, 'a'), deployment({}, 'b'));
  await expect(read({}, { isRequired: true })).rejects.toThrow('--deployment with one of a/main, b/main');
  expect((await read({}, { named: 'b' })).deployed?.name).toBe('b');
});

it.each([
  ['{kubeconfig} is for an operator on the host', { command: [process.execPath, '{kubeconfig}'] }, {}],
  ['does not exist; build it first', { command: ['bin/manager'] }, {}],
  ['need a Helm chart', {}, { set: ['a=b'] }],
  ['no such file or directory', {}, { paths: ['absent'] }],
])('rejects a deployment with "%s"', async (message, input, options) => {
  await expect(read(input, { isRequired: true, ...options })).rejects.toThrow(message);
});

it('tells a Go binary from an interpreter', async () => {
  writeFileSync('manager', '\x7fELF\x04\0\0\0Go\0\0', { mode: 0o755 });
  expect(await read({ command: ['./manager'], deploy: undefined })).toMatchObject({ isGoBinary: true });
  expect(await read({ deploy: undefined })).toMatchObject({ isGoBinary: false });
});
