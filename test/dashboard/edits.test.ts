/** @needs chromium */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Deployment } from '@orrery/api/objects';
import { startCluster, type TestCluster } from '@orrery/testing';
import type { Page } from 'playwright-core';
import { press, useBrowser } from './browser.ts';
import { deployment, lastRevision, planet, planets } from './objects-fixture.ts';

const browser = useBrowser();
let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startCluster({ nodes: 0, recorder: true });
  await cluster.apply([deployment('web', 0), deployment('api', 0)]);
});
afterAll(() => cluster.close());

async function openEditor(name: string): Promise<Page> {
  const page = await browser.open((await cluster.dashboard({ path: `/objects/deployments.apps/default/${name}` })).url);
  await press(page, 'Edit');
  await page.getByRole('textbox', { name: 'YAML' }).waitFor();
  return page;
}

/** Replaces a line, behind its indentation. */
async function type(page: Page, from: string, to: string): Promise<void> {
  await page.getByRole('textbox', { name: 'YAML' }).locator('.cm-line', { hasText: from }).last().click();
  for (const name of ['End', 'Shift+Home']) await page.keyboard.press(name);
  await page.keyboard.insertText(to);
}

/** The server carries out the next such call, and the connection breaks before its response. */
async function loseResponse(page: Page, call: string): Promise<void> {
  browser.allowErrors(/ERR_CONNECTION_RESET/);
  await page.route(`**/api/${call}`, (route) => route.fetch().then(() => route.abort('connectionreset')), { times: 1 });
}

it("merges an edit with another one by the lists' keys, and shows both values of a conflict", async () => {
  const key = { namespace: 'default', name: 'web' };
  const change = (container: object) => {
    const body = { spec: { template: { spec: { containers: [{ name: 'web', ...container }] } } } };
    return cluster.api.patch(Deployment, key, { type: 'strategic', body });
  };
  const page = await openEditor('web');
  await type(page, 'image: web:1', 'image: web:2');
  await change({ env: [{ name: 'A', value: 'b' }], image: 'web:3' });
  await press(page, 'Review changes');
  await page.getByText('spec.template.spec.containers[web].image is now "web:3", and yours is "web:2".').waitFor();
  await press(page, 'Keep my values');
  await press(page, 'Apply');
  await page.getByText('Applied your changes').waitFor();
  expect((await cluster.api.get(Deployment, key))?.spec.template.spec?.containers).toMatchObject([
    { image: 'web:2', env: [{ name: 'A', value: 'b' }] },
  ]);
});

it('refuses a wrong edit at its field, and keeps it through a reload', async () => {
  const page = await openEditor('api');
  let line = 'replicas: 0';
  for (const [typed, refusal] of [
    ['replicass: 3', 'spec.replicass is not a field of this kind.'],
    ['replicas: three', 'spec.replicas must be a whole number.'],
  ] as const) {
    await type(page, line, typed);
    await press(page, 'Review changes');
    await page.getByRole('alert').getByText(refusal).waitFor();
    expect(await page.getByRole('alert').textContent()).toBe(`The API server cannot read your changes.${refusal}`);
    line = typed;
  }
  await page.reload();
  await press(page, 'Edit');
  await type(page, line, 'replicas: 1');
  await page.keyboard.press('Control+End');
  await page.keyboard.insertText('---\nkind: Other');
  await press(page, 'Review changes');
  await page.getByText('An edit takes one object').waitFor();
});

it('writes back an integer above 2^53 unchanged, also when the response to Apply is lost [long]', async () => {
  const grams = 2n ** 60n + 1n;
  await cluster.apply([planets]);
  await cluster.apply([{ ...planet('mars', 2), spec: { rocks: [{ grams, kind: 'basalt' }] } }]);
  const path = '/objects/planets.example.com/default/mars?tab=yaml';
  const page = await browser.open((await cluster.dashboard({ path })).url);
  await page.getByText(String(grams)).waitFor();
  await press(page, 'Edit');
  await type(page, 'kind: basalt', 'kind: granite');
  await press(page, 'Review changes');
  await page.getByText('1 field would change').waitFor();
  await loseResponse(page, 'objects.edit');
  await press(page, 'Apply');
  await page.getByText('The change may or may not have been made.').waitFor();
  await press(page, 'Apply');
  await page.getByText('Applied your changes').waitFor();
  await page.reload();
  await page.getByText('granite').waitFor();
  await page.getByText(String(grams)).waitFor();
});

it('shows the past of an integer above 2^53 unrounded [long]', async () => {
  const grams = 2n ** 60n + 1n;
  await cluster.apply([planets]);
  for (const one of [grams, grams + 1n]) await cluster.apply([{ ...planet('venus', 0), spec: { grams: one } }]);
  const page = await browser.open((await cluster.dashboard({ path: '/changes?by=users' })).url);
  await page.getByText(`spec.grams ${grams} → ${grams + 1n}`).waitFor();
  const past = `/objects/planets.example.com/default/venus?tab=yaml&at=${await lastRevision(cluster)}`;
  await page.goto(new URL(past, page.url()).href);
  await page.getByText(String(grams + 1n)).waitFor();
});

it('claims no drain whose response is lost, and finishes it at the next attempt [long]', async () => {
  await cluster.apply([{ apiVersion: 'v1', kind: 'Node', metadata: { name: 'spare' } }]);
  const page = await browser.open((await cluster.dashboard({ path: '/objects/nodes/-/spare' })).url);
  await loseResponse(page, 'objects.drain');
  await press(page, 'Drain');
  await press(page.getByRole('dialog'), 'Drain');
  await page.getByText('The change may or may not have been made.').waitFor();
  await press(page.getByRole('dialog'), 'Drain');
  await page.getByText('Drained spare').waitFor();
});

it('says that Restart replaces no pod of a StatefulSet with OnDelete [long]', async () => {
  const { spec, ...rest } = deployment('db', 0);
  await cluster.apply([{ ...rest, kind: 'StatefulSet', spec: { ...spec, updateStrategy: { type: 'OnDelete' } } }]);
  const page = await browser.open((await cluster.dashboard({ path: '/objects/statefulsets.apps/default/db' })).url);
  await press(page, 'Restart');
  await press(page.getByRole('dialog'), 'Restart');
  await page.getByText('No pod of db restarts until you delete it').waitFor();
});
