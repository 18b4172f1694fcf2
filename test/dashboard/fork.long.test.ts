/** @needs linux, chromium, nats-server, kubectl */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { orreryScript, User } from '../support/command-user.ts';
import { checkScreen, useBrowser } from './browser.ts';
import { hostile } from './objects-fixture.ts';

const browser = useBrowser();
const user = new User();
const kubectl = (...args: string[]) => user.run('kubectl', '--kubeconfig=.orrery/kubeconfig', ...args);
afterAll(() => user.leave());

it('forks a past moment as the user, and opens the fork', async () => {
  await user.orrery('up', '--containers=simulated', '--bus=nats', '--port=0');
  const revision = await kubectl('create', 'configmap', 'gone', '-o=jsonpath={.metadata.resourceVersion}');
  await kubectl('delete', 'configmap', 'gone');
  await kubectl('create', 'clusterrolebinding', 'ada', '--clusterrole=cluster-admin', '--user=ada');
  const own = readFileSync(join(user.home, '.orrery/kubeconfig'), 'utf8');
  writeFileSync(join(user.home, 'ada.yaml'), own.replace('  user:\n', '  user:\n    as: ada\n'));
  const { url } = JSON.parse(await user.orrery('dashboard', '--kubeconfig=ada.yaml', '--json'));
  const events = user.start(orreryScript, 'events', '-f');
  await events.prints(/following/);

  const page = await browser.open(url.replace('/#', `/timeline?at=${revision}#`));
  const forkAs = async (name: string) => {
    await page.getByLabel('Name', { exact: true }).fill(name);
    await page.getByRole('button', { name: 'Fork', exact: true }).click();
  };
  await page.getByRole('button', { name: 'Fork from here' }).click();
  await forkAs(hostile);
  await page.getByText(`digits and dashes, unlike "${hostile}"`).waitFor();
  await forkAs('before');
  const link = page.getByRole('link', { name: 'Open its dashboard' });
  await link.waitFor();
  await checkScreen(page, 'control-fork');
  expect((await events.stop()).stdout).not.toMatch(/→ fork|#token/);

  const [fork] = await Promise.all([page.context().waitForEvent('page'), link.click()]);
  await fork.getByRole('button', { name: /ada forked this cluster/ }).waitFor();
  await fork.goto(new URL('/objects/configmaps?namespace=default', fork.url()).href);
  await fork.getByText('gone', { exact: true }).waitFor();

  await page.reload();
  await page.getByRole('button', { name: 'Fork from here' }).click();
  await forkAs('before');
  await page.getByText('a cluster named before exists').waitFor();
}, 180_000);
