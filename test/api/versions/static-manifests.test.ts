import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { readAdmissionConfiguration } from '@orrery/apiserver';
import type { TestCluster } from '@orrery/testing';
import { patchAnswer, WebhookServer } from '../../support/webhook-server.ts';
import { startApiServer } from './api-server.ts';

const apiVersion = 'admissionregistration.k8s.io/v1';
const metadata = { name: 'guard.static.k8s.io' };
const webhooksPath = `/apis/${apiVersion}/validatingwebhookconfigurations`;
const rules = [
  { operations: ['CREATE'], apiGroups: ['*'], apiVersions: ['*'], resources: ['validatingwebhookconfigurations'] },
];
const policy = (expression = 'true', spec: object = {}) => ({
  apiVersion,
  kind: 'ValidatingAdmissionPolicy',
  metadata,
  spec: { matchConstraints: { resourceRules: rules }, validations: [{ expression }], ...spec },
});
const binding = {
  apiVersion,
  kind: 'ValidatingAdmissionPolicyBinding',
  metadata,
  spec: { policyName: metadata.name, validationActions: ['Deny'] },
};

let directory: string;
let cluster: TestCluster | undefined;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'orrery-manifests-'));
});
afterEach(async () => {
  await cluster?.close();
  cluster = undefined;
  rmSync(directory, { recursive: true });
});

function write(...objects: object[]): void {
  writeFileSync(join(directory, 'a.yaml'), objects.map((object) => JSON.stringify(object)).join('\n---\n'));
}

async function start(version = '1.37', name = 'ValidatingAdmissionPolicy', kind = `${name}Configuration`) {
  const header = { apiVersion: 'apiserver.config.k8s.io/v1' };
  const plugins = [{ name, configuration: { ...header, kind, staticManifestsDir: directory } }];
  const configuration = readAdmissionConfiguration('/admission.yaml', () =>
    JSON.stringify({ ...header, kind: 'AdmissionConfiguration', plugins }),
  );
  cluster = await startApiServer(version, { settings: { apiserver: { admission: { configuration } } } });
  return cluster;
}

it('a static policy guards admission objects, survives a broken edit and follows a valid one', async () => {
  write(policy('false'), binding);
  const { raw, time } = await start();
  const create = async (name: string) => (await raw.post(webhooksPath, { metadata: { name } })).body;
  expect((await raw.get(`/apis/${apiVersion}/validatingadmissionpolicies`)).body.items).toEqual([]);
  expect((await create('a')).message).toContain(metadata.name);

  write(policy('true &&'), binding);
  await time.advance('61s');
  expect((await create('a')).message).toContain('failed expression: false');

  write(policy('true'), binding);
  await time.advance('61s');
  expect((await create('a')).metadata.name).toBe('a');
  expect((await create(metadata.name)).message).toContain('reserved for static');
});

it('a static webhook from a list is called', async () => {
  const server = await WebhookServer.start();
  try {
    server.on('/', () => patchAnswer({ op: 'add', path: '/metadata/labels', value: { seen: 'yes' } }));
    const webhooks = [
      {
        name: 'a.example.com',
        rules,
        clientConfig: server.clientConfig('/'),
        sideEffects: 'None',
        admissionReviewVersions: ['v1'],
      },
    ];
    write({ apiVersion, kind: 'MutatingWebhookConfigurationList', items: [{ metadata, webhooks }] });
    const { raw } = await start('1.37', 'MutatingAdmissionWebhook', 'WebhookAdmissionConfiguration');
    expect((await raw.post(webhooksPath, { metadata: { name: 'a' } })).body.metadata.labels).toEqual({ seen: 'yes' });
  } finally {
    await server.stop();
  }
});

it.each([
  ['must have a name ending with', [{ ...policy(), metadata: { name: 'plain' } }]],
  ['duplicate name', [policy(), policy()]],
  ['unknown field "spec.typo"', [policy('true', { typo: 1 })]],
  ['spec.paramKind is not supported', [policy('true', { paramKind: { apiVersion: 'v1', kind: 'Secret' } })]],
  ['does not exist in the manifest directory', [binding]],
  [`a.yaml: expected ${apiVersion} ValidatingAdmissionPolicy or`, [{ apiVersion: 'v1', kind: 'Secret' }]],
])('the API server does not start: %s', async (message, objects) => {
  write(...objects);
  await expect(start()).rejects.toThrow(message);
});

it('static manifests need their gate', () => expect(start('1.36')).rejects.toThrow('requires the ManifestBased'));
