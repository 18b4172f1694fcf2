/** @needs chromium */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { startCluster, type TestCluster } from '@orrery/testing';
import { checkScreen, useBrowser } from './browser.ts';

const browser = useBrowser();
let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster();
});
afterAll(() => cluster.close());

it('signs in with the link, and is operated by keyboard', async () => {
  const page = await browser.open((await cluster.dashboard()).url);
  await page.getByText('administrator', { exact: true }).waitFor();
  expect(page.url()).not.toContain('token');

  await page.keyboard.press('?');
  await page.getByRole('dialog', { name: 'Keyboard shortcuts' }).waitFor();
  await checkScreen(page, 'shortcuts');
});
