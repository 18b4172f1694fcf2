/** @needs chromium */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { ConfigMap } from '@orrery/api/objects';
import { dashboardService } from '@orrery/dashboard';
import { startService } from '@orrery/service';
import { freePort, startCluster, type TestCluster } from '@orrery/testing';
import { checkScreen, press, useBrowser } from './browser.ts';

const browser = useBrowser();
let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster({ time: 'real', https: true });
});
afterAll(() => cluster.close());

it('loads less than 150 kB for its first view, and is operated by keyboard and mouse', async () => {
  const page = await browser.open((await cluster.dashboard()).url);
  await page.getByRole('heading', { level: 1 }).waitFor();
  const bytes = await page.evaluate<number>(
    'performance.getEntries().reduce((sum, { encodedBodySize = 0 }) => sum + encodedBodySize, 0)',
  );
  expect(bytes).toBeGreaterThan(10_000);
  expect(bytes).toBeLessThan(150_000);
  expect(page.url()).not.toContain('token');

  await page.keyboard.type('gw');
  await page.getByRole('heading', { name: 'Why' }).waitFor();
  await page.keyboard.press('?');
  await page.getByRole('dialog', { name: 'Keyboard shortcuts' }).waitFor();
  await checkScreen(page, 'shortcuts');

  await page.keyboard.press('Escape');
  await page.keyboard.press('Control+k');
  await page.getByRole('combobox', { name: 'Search' }).fill('the');
  await checkScreen(page, 'palette');
  await page.getByRole('combobox', { name: 'Search' }).fill('dark theme');
  await page.keyboard.press('Enter');
  await page.locator('html[data-theme=dark]').waitFor();

  await press(page, 'Switch to the light theme');
  await page.locator('html[data-theme=light]').waitFor();
  await press(page, 'Keyboard shortcuts');
  await press(page.getByRole('dialog', { name: 'Keyboard shortcuts' }), 'Close');
  await page.getByRole('button', { name: /^Search/ }).click();
  await page.getByRole('combobox', { name: 'Search' }).waitFor();
});

it('tells a second browser that the link has been used [long]', async () => {
  const { url } = await cluster.dashboard({ path: '/no-such-view' });
  await (await browser.open(url)).getByText('There is no such view').waitFor();

  const second = await browser.open(url);
  await second.getByText('This link has expired, or has been used already.').waitFor();
  await checkScreen(second, 'sign-in');
});

it('offers other users neither history nor services [long]', async () => {
  const page = await browser.open((await cluster.dashboard({ user: 'jane', path: '/changes' })).url);
  await page.getByText('History is for administrators. You are signed in as jane.').waitFor();

  expect(await page.getByRole('navigation', { name: 'Views' }).getByRole('link').allTextContents()).toEqual([
    'Application',
    'Objects',
  ]);
  expect(await page.getByRole('slider').count()).toBe(0);
});

it('signs in with a bearer token where its settings allow that, and writes as that user', async () => {
  const rbac = 'rbac.authorization.k8s.io';
  const metadata = { namespace: 'default', name: 'robot' };
  const roleRef = { apiGroup: rbac, kind: 'ClusterRole', name: 'edit' };
  await cluster.apply([
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata },
    { apiVersion: 'v1', kind: 'ConfigMap', metadata },
    {
      apiVersion: `${rbac}/v1`,
      kind: 'RoleBinding',
      metadata,
      roleRef,
      subjects: [{ kind: 'ServiceAccount', ...metadata }],
    },
  ]);
  const { body } = await cluster.raw.post('/api/v1/namespaces/default/serviceaccounts/robot/token', { spec: {} });
  const port = await freePort();
  const apiServer = {
    server: `https://127.0.0.1:${cluster.apiPort}`,
    certificateAuthority: cluster.certificates.authority.certificate,
  };
  const context = { ...(await cluster.connect('deployed')), instance: 'dashboard-1' };
  const service = await startService(dashboardService, { port, apiServer, acceptsBearerTokens: true }, context, {
    processId: 0,
    version: 'test',
  });
  try {
    const page = await browser.open(`http://127.0.0.1:${port}/objects/configmaps/default/robot`);
    await page.getByLabel('Bearer token').fill('expired');
    await page.keyboard.press('Enter');
    await page.getByText('The API server rejected these credentials.').waitFor();
    await checkScreen(page, 'bearer');
    await page.getByLabel('Bearer token').fill(body.status.token);
    await press(page, 'Sign in');
    await page.getByRole('button', { name: 'Delete' }).click();
    await page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click();
    await cluster.waitFor(ConfigMap, metadata, (found) => found === undefined);
    await page.close();
  } finally {
    await service.stop();
  }
  const [deletion] = await (await cluster.recording()).changes({
    resource: 'configmaps',
    ...metadata,
    limit: 1,
    newestFirst: true,
  });
  expect(deletion?.cause).toMatchObject({ user: 'system:serviceaccount:default:robot', userAgent: 'orrery-dashboard' });
});

it('reports a dead API server and a dead recorder, and recovers [long]', async () => {
  const page = await browser.open((await cluster.dashboard({ path: '/changes' })).url);
  await page.locator('.changes').waitFor();

  for (const unit of ['recorder-1', 'apiserver-1']) await cluster.stop(unit);
  await page.getByRole('alert').filter({ hasText: 'The API server is unreachable' }).waitFor();
  await page.getByRole('alert').filter({ hasText: 'the recorder is not running' }).waitFor();
  await checkScreen(page, 'outage');

  for (const unit of ['apiserver-1', 'recorder-1']) await cluster.start(unit);
  await cluster.api.create(ConfigMap, { metadata: { namespace: 'default', name: 'afterwards' } });
  await page.getByRole('link', { name: 'default/afterwards' }).waitFor();
  await page.getByRole('alert').first().waitFor({ state: 'detached' });
});
