/** @needs linux */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { freePort } from '@orrery/testing';
import { Explorer, note, operatorsDirectory } from './explorer.ts';

const user = new Explorer();
afterAll(() => user.leave());

const webhook = {
  name: 'notes.example.com',
  clientConfig: { service: { namespace: 'default', name: 'doorman' } },
  rules: [{ apiGroups: ['example.com'], apiVersions: ['v1'], resources: ['notes'], operations: ['CREATE'] }],
  sideEffects: 'None',
  admissionReviewVersions: ['v1'],
};
const configuration = {
  apiVersion: 'admissionregistration.k8s.io/v1',
  kind: 'ValidatingWebhookConfiguration',
  metadata: { name: 'doorman' },
  webhooks: [webhook],
};
const noteAfter = (title: string | undefined, name: string) => ({
  ...note,
  metadata: { name },
  spec: { text: 'a', title },
});

it("repeats a step while a webhook's cache catches up, and gives up at a rejection that stays", async () => {
  writeFileSync(join(user.home, 'webhook.json'), JSON.stringify(configuration));
  const steps = [
    { name: 'chain', apply: [noteAfter(undefined, 'a'), noteAfter('a', 'b'), noteAfter('b', 'c')] },
    { name: 'orphan', apply: noteAfter('absent', 'd') },
  ];
  const webhookPort = await freePort();
  const doorman = [process.execPath, join(operatorsDirectory, 'doorman.mjs'), String(webhookPort), '{certDir}'];
  const file = { manifests: ['crd.yaml', 'webhook.json'], steps, webhookPort };
  const { stderr, exitCode } = await user.explore(file, '--requeue-wait', '100ms', '--', ...doorman).ended;
  expect(stderr).toMatch(/the step "orphan" fails: .*there is no Note absent/);
  expect(exitCode).toBe(2);
}, 120_000);
