/** @needs chromium */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { ConfigMap, Deployment, Event, Secret } from '@orrery/api/objects';
import { startCluster, type TestCluster } from '@orrery/testing';
import type { Page } from 'playwright-core';
import { checkScreen, useBrowser } from './browser.ts';
import { configMap, deployment, hostile, lastRevision, password } from './objects-fixture.ts';

const browser = useBrowser();
let cluster: TestCluster;
const open = async (path: string) => browser.open((await cluster.dashboard({ path: `/objects/${path}` })).url);
const key = (name: string) => ({ namespace: 'default', name });
const press = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).last().click();
const tab = (page: Page, name: string) =>
  page.getByLabel('Object', { exact: true }).getByRole('link', { name }).click();

beforeAll(async () => {
  cluster = await startCluster();
  await cluster.apply([deployment('web', 12), deployment('api', 1)]);
  await cluster.time.advance('90s');
});
afterAll(() => cluster.close());

/** Changes the text in the editor, and requests the dry run. */
async function edit(page: Page, from: string, to: string): Promise<void> {
  await page.getByRole('textbox', { name: 'YAML' }).locator('.cm-line', { hasText: from }).last().click();
  for (const name of ['End', 'Shift+Home']) await page.keyboard.press(name);
  await page.keyboard.insertText(to);
  await press(page, 'Review changes');
}

it('shows overview, last writers, owner tree, events and versions', async () => {
  const page = await open('deployments.apps/default/web');
  await page.getByText('12/12 ready').waitFor();
  await page.getByRole('cell', { name: 'MinimumReplicasAvailable' }).waitFor();
  await checkScreen(page, 'object-overview');

  await tab(page, 'YAML');
  const writer = page.getByRole('link', { name: 'wrote spec.replicas.' });
  expect(await writer.getAttribute('href')).toBe('/why/deployments.apps/default/web?field=spec.replicas');
  await checkScreen(page, 'object-yaml');
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  await press(page, 'Copy');
  await page.getByText('Copied the YAML.').waitFor();
  expect(await page.evaluate('navigator.clipboard.readText()')).toContain('replicas: 12');

  await tab(page, 'Events');
  await page.getByRole('cell', { name: /Scaled up replica set web-/ }).waitFor();
  await checkScreen(page, 'object-events');

  await tab(page, 'Versions');
  await page.getByText('status.availableReplicas').first().waitFor();
  await checkScreen(page, 'object-versions');

  await tab(page, 'Owner tree');
  await page.getByText('12 × Pod').click();
  await page.getByRole('group').getByRole('link').first().click();
  await tab(page, 'Owner tree');
  await page.getByText('11 × Pod').waitFor();
  await page.getByRole('link', { name: /^Deployment ?web/ }).waitFor();
  await checkScreen(page, 'object-owners');
});

it('shows the end of long YAML on request [long]', async () => {
  await cluster.apply(configMap('long', { text: `${'line\n'.repeat(1500)}the end\n` }));
  const page = await open('configmaps/default/long?tab=yaml');
  await page.locator('.objects-yaml button', { hasText: 'Show more' }).click();
  await page.getByText('the end', { exact: true }).waitFor();
});

it('applies an edit after a dry run, and reports invalid fields and conflicts [long]', async () => {
  const patch = (spec: object) => cluster.api.patch(Deployment, key('api'), { type: 'merge', body: { spec } });
  const page = await open('deployments.apps/default/api');
  await press(page, 'Edit');
  await edit(page, 'replicas: 1', 'replicas: -1');
  await page.getByRole('alert').getByText('must be greater than or equal to 0').waitFor();
  await checkScreen(page, 'object-edit');

  await patch({ minReadySeconds: 5 });
  await edit(page, 'replicas: -1', 'replicas: 2');
  await page.getByRole('textbox', { name: 'Changes' }).getByText('replicas: 2').waitFor();
  await checkScreen(page, 'object-review');
  await press(page, 'Back');
  await press(page, 'Review changes');
  expect((await cluster.api.get(Deployment, key('api')))?.spec.replicas).toBe(1);
  await press(page, 'Apply');
  await page.getByText('Applied your changes').waitFor();
  expect((await cluster.api.get(Deployment, key('api')))?.spec).toMatchObject({ replicas: 2, minReadySeconds: 5 });

  await press(page, 'Edit');
  await patch({ minReadySeconds: 6 });
  await edit(page, 'minReadySeconds: 5', 'minReadySeconds: 7');
  await page.getByRole('alert').getByText('spec.minReadySeconds').waitFor();
  await press(page, 'Discard my changes and load the newest version');
  await page.getByRole('textbox', { name: 'YAML' }).getByText('minReadySeconds: 6').waitFor();
});

it('scales, restarts and deletes, and then shows the deleted object and its past read-only [long]', async () => {
  await cluster.apply(deployment('old', 1));
  const page = await open('deployments.apps/default/old');
  await press(page, 'Scale');
  await page.getByRole('spinbutton', { name: 'Replicas' }).fill('3');
  await page.keyboard.press('Enter');
  await page.getByText('Scaled old to 3 replicas').waitFor();
  await press(page, 'Restart');
  await press(page, 'Restart');
  await page.getByText('Restarting old').waitFor();
  expect((await cluster.api.get(Deployment, key('old')))?.spec).toMatchObject({
    replicas: 3,
    template: { metadata: { annotations: { 'kubectl.kubernetes.io/restartedAt': expect.any(String) } } },
  });

  await press(page, 'Delete');
  await checkScreen(page, 'object-delete');
  await press(page, 'Delete');
  await page.getByText('This Deployment was deleted').waitFor();
  await lastRevision(cluster);
  await page.reload();
  await page.getByRole('link', { name: 'Go back to before the deletion' }).click();
  await page.getByText('Read-only at revision').waitFor();
  await tab(page, 'Owner tree');
  await page
    .getByRole('link', { name: /^ReplicaSet ?old-/ })
    .first()
    .waitFor();
  expect(await page.getByRole('button', { name: /^(Edit|Scale|Restart|Delete)$/ }).count()).toBe(0);
  await checkScreen(page, 'object-past');
});

it("never sends a Secret's values, not in an error either, and never writes the mask back", async () => {
  const encoded = Buffer.from(password).toString('base64');
  const annotations = { 'kubectl.kubernetes.io/last-applied-configuration': `{"data":{"password":"${encoded}"}}` };
  const metadata = { ...key('db'), labels: { stage: 'one' }, annotations };
  await cluster.api.create(Secret, { metadata, data: { password: encoded } });
  const apiVersion = 'admissionregistration.k8s.io/v1';
  const resourceRules = [{ apiGroups: [''], apiVersions: ['v1'], resources: ['secrets'], operations: ['DELETE'] }];
  const validations = [{ expression: 'false', messageExpression: '"keep " + oldObject.data.password' }];
  await cluster.apply([
    {
      apiVersion,
      kind: 'ValidatingAdmissionPolicy',
      metadata: { name: 'quotes' },
      spec: { matchConstraints: { resourceRules }, validations },
    },
    {
      apiVersion,
      kind: 'ValidatingAdmissionPolicyBinding',
      metadata: { name: 'quotes' },
      spec: { policyName: 'quotes', validationActions: ['Deny'] },
    },
  ]);
  await cluster.time.advance('2s');
  const page = await open('secrets');
  const received: string[] = [];
  page.on('websocket', (socket) => socket.on('framereceived', ({ payload }) => received.push(String(payload))));
  await page.getByRole('link', { name: 'db' }).waitFor();
  await page.route('**/api/objects.*', async (route) => {
    const response = await route.fetch();
    received.push(await response.text());
    await route.fulfill({ response });
  });
  await page.reload();
  await page.getByRole('link', { name: 'db' }).click();

  await press(page, 'Edit');
  const masked = Buffer.from('(masked)').toString('base64');
  await edit(page, 'password: ', `renamed: ${masked}`);
  await page.getByRole('alert').getByText('data.renamed').waitFor();
  await press(page, 'Cancel');
  await press(page, 'Edit');
  await edit(page, 'stage: one', 'stage: two');
  await press(page, 'Apply');
  await page.getByText('Applied your changes').waitFor();
  expect(await cluster.api.get(Secret, key('db'))).toMatchObject({
    metadata: { labels: { stage: 'two' }, annotations },
    data: { password: encoded },
  });

  await press(page, 'Delete');
  await press(page, 'Delete');
  await page.getByRole('alert').getByText('keep (masked)').waitFor();
  await press(page, 'Cancel');
  await tab(page, 'Versions');
  await page.getByText('metadata.labels.stage').waitFor();
  await page
    .getByRole('link', { name: /^Revision/ })
    .last()
    .click();
  await page.getByText('stage: one').waitFor();
  const all = received.join();
  expect(all).toContain(masked);
  for (const value of [password, encoded]) expect(all).not.toContain(value);
  await page.unrouteAll({ behavior: 'ignoreErrors' });
});

it('masks the last-applied annotation in an error that quotes the whole Secret', async () => {
  const stringData = {
    key: '-----BEGIN KEY-----\nplum\n',
    json: '{"word":"quince"}',
    url: 'https://db?user=a&word=medlar',
  };
  const applied = JSON.stringify({ stringData: { ...stringData, removed: 'damson' } }).replace('&', '\\u0026');
  const annotations = { 'kubectl.kubernetes.io/last-applied-configuration': applied };
  await cluster.api.create(Secret, { metadata: { ...key('keys'), annotations }, stringData });
  const page = await open('secrets/default/keys');
  await press(page, 'Edit');
  const response = page.waitForResponse('**/api/objects.edit');
  await page.getByRole('textbox', { name: 'YAML' }).press('Control+End');
  await page.keyboard.insertText('\nstringData: {port: 5432}');
  await press(page, 'Review changes');
  const text = await (await response).text();
  expect(text).toContain('stringData');
  expect(text).not.toMatch(/plum|quince|medlar|damson/);
});

it('renders hostile names, annotations, values and events as text', async () => {
  const name = '<img src=x onerror=alert(1)>?#&"';
  await cluster.apply({
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'ClusterRole',
    metadata: { name, annotations: { note: hostile } },
  });
  const involvedObject = { kind: 'ClusterRole', name };
  await cluster.api.create(Event, {
    metadata: key('hostile'),
    involvedObject,
    type: 'Warning',
    reason: '<b>bold</b>',
    message: hostile,
  });
  await cluster.api.create(ConfigMap, configMap('page', { 'index.html': hostile }), { fieldManager: '<i>manager</i>' });
  const page = await open('clusterroles.rbac.authorization.k8s.io?q=onerror');
  const expectText = async (text: string) => {
    await page.getByText(text).first().waitFor();
    expect(await page.locator('main').locator('img, script, b, i').count()).toBe(0);
  };
  await page.getByRole('link', { name }).click();
  await expectText(hostile);
  expect(await page.getByRole('heading', { level: 1 }).textContent()).toBe(name);
  await tab(page, 'Events');
  await expectText('<b>bold</b>');
  await page.goto(new URL('/objects/events?q=bold', page.url()).href);
  await expectText(hostile);
  await checkScreen(page, 'objects-hostile');
  await page.goto(new URL('/objects/configmaps/default/page?tab=yaml', page.url()).href);
  await expectText('<i>manager</i>');
});
