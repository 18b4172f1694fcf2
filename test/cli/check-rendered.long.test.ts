/** @needs linux, helm, kubectl */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { User } from '../support/command-user.ts';

const user = new User();
afterAll(() => user.leave());

const check = (line: string) => user.start('sh', '-c', `"$ORRERY" check ${line}`).ended;
const quota = (memory: string) =>
  `apiVersion: v1\nkind: ResourceQuota\nmetadata: {name: team}\nspec: {hard: {memory: "${memory}"}}\n`;
const files = {
  'my chart/Chart.yaml': 'apiVersion: v2\nname: shop\nversion: 1.0.0\nkubeVersion: "<1.35.0"',
  'my chart/templates/quota.yaml': quota('{{ required "set memory" .Values.memory }}'),
  'my chart/templates/gpu.yaml': `{{ if .Capabilities.APIVersions.Has "resource.k8s.io/v1/DeviceClass" }}
apiVersion: resource.k8s.io/v1
kind: DeviceClass
metadata: {name: gpu}
spec: {}
{{ end }}`,
  'farm/Chart.yaml': 'apiVersion: v2\nname: farm\nversion: 1.0.0',
  'farm/ci/few-values.yaml': 'cows: 2',
  'farm/ci/text-values.yaml': 'cows: some',
  'farm/crds/barn.yaml': `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: barns.farm.example}
spec:
  group: farm.example
  scope: Namespaced
  names: {kind: Barn, plural: barns}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {cows: {type: integer}}}}}]`,
  'farm/templates/barn.yaml': `{{ if .Capabilities.APIVersions.Has "farm.example/v1/Barn" }}
apiVersion: farm.example/v1
kind: Barn
metadata: {name: {{ .Release.Namespace }}-{{ lower .Values.memory }} }
cows: {{ .Values.cows }}
{{ end }}`,
  'farm/templates/hook.yaml': `apiVersion: v1
kind: ConfigMap
metadata: {generateName: feed-, annotations: {helm.sh/hook: pre-install}}`,
  'farm/templates/nameless.yaml': 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: {{ .Values.absent }}',
  'probed.yaml':
    'apiVersion: v1\nkind: Pod\nmetadata: {name: p}\nspec: {containers: [{name: c, image: c, ports: null, livenessProbe: {tcpSocket: {port: web}}}]}',
  'large.yaml': 'memory: 8GB',
  'config/base/kustomization.yaml': 'resources: [quota.yaml]',
  'config/base/quota.yaml': quota('lots'),
  'config/prod/kustomization.yaml': 'namePrefix: prod-\nresources: [../base]',
};
beforeAll(() => {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(user.home, name)), { recursive: true });
    writeFileSync(join(user.home, name), text);
  }
});

it('renders a chart for each version, with its values', async () => {
  const { exitCode, stdout } = await check('"my chart" --values large.yaml --kubernetes-version 1.33..1.35 --json');
  expect(JSON.parse(stdout).objects).toMatchObject([
    {
      origin: 'my chart/templates/quota.yaml',
      findings: [
        { message: expect.stringContaining('spec.hard.memory: Invalid value: "8GB"'), versions: ['1.33', '1.34'] },
      ],
    },
    { kind: 'DeviceClass', versions: ['1.34'], findings: [] },
    {
      kind: 'Chart',
      findings: [{ verdict: 'rejected', message: expect.stringContaining('kubeVersion'), versions: ['1.35'] }],
    },
  ]);
  expect(exitCode).toBe(1);
});

it('renders what helm install would, with -f, -n and each file of ci [long]', async () => {
  const { stdout } = await check('farm -f large.yaml -n north --ci-values --kubernetes-version 1.35 --json');
  const ofKind = (wanted: string) => JSON.parse(stdout).objects.filter(({ kind }: { kind: string }) => kind === wanted);
  expect(ofKind('Barn')).toMatchObject([
    { name: 'north-8gb', findings: [] },
    { origin: 'farm/templates/barn.yaml, with farm/ci/text-values.yaml', findings: [{ verdict: 'rejected' }] },
  ]);
  expect(ofKind('ConfigMap')[0].findings).toMatchObject([
    { verdict: 'rejected', message: expect.stringContaining('generateName') },
  ]);
  expect(ofKind('Secret')[0].findings).toMatchObject([{ verdict: 'rejected', message: 'metadata.name not set' }]);
});

it.each([
  ['warning', 0],
  ['suspect', 1],
])('reports a port that is not there, and with --fail-on %s exits with %d [long]', async (verdict, exitCode) => {
  expect(await check(`-f probed.yaml --kubernetes-version 1.35 --fail-on ${verdict}`)).toMatchObject({
    exitCode,
    stdout: expect.stringContaining('suspect on 1.35: the livenessProbe of container c uses port web'),
  });
});

it('builds a kustomization, and names the file of each object', async () => {
  const { stdout } = await check('config/prod --kubernetes-version 1.35');
  expect(stdout).toContain('ResourceQuota prod-team (config/base/quota.yaml, built by config/prod)\n  rejected');
});

it.each([
  ['"my chart" --kubernetes-version 1.33', 'set memory'],
  ['config', 'is rendered only if you name it'],
])('exits with 2 for %s [1 of mistakes]', async (line, message) => {
  expect(await check(line)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(message) });
});
