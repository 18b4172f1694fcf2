/** @needs linux, chromium, nats-server */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, expect, it } from '@jest/globals';
import type { UnitStatus } from '@orrery/cluster/basics';
import { User } from '../support/command-user.ts';
import { repository } from '../support/orrery-command.ts';
import { checkScreen, useBrowser } from './browser.ts';

const browser = useBrowser();
const user = new User();
afterAll(() => user.leave());

function serviceFlag(name: string, service: string): string {
  const file = join(user.home, `${name}.mjs`);
  const source = JSON.stringify(pathToFileURL(join(repository, 'test/support/job-services.ts')));
  writeFileSync(file, `import { boss, worker } from ${source}; export default ${service};`);
  return `--service=${file}`;
}

it('notes a dead letter, names a frozen sole API server, also after a reload, and says when NATS is frozen', async () => {
  const without = '--without=scheduler,log-collector,metrics-server';
  const jobs = [
    serviceFlag('boss', "boss((client) => client.emit('jobs.queued', { name: 'bad' }))"),
    serviceFlag('clerk', "worker('clerk', () => Promise.reject(new Error('cannot')), { deliveriesMax: 1 })"),
  ];
  await user.orrery(
    'up',
    '--containers=simulated',
    '--processes',
    '--restart-unresponsive=off',
    '--port=0',
    without,
    ...jobs,
  );
  const units: UnitStatus[] = JSON.parse(await user.orrery('status', '--json'));
  const whileFrozen = async (service: string, check: () => Promise<void>) => {
    const processId = units.find((unit) => unit.service === service)?.processId;
    if (!processId) throw new Error(`${service} does not run`);
    process.kill(processId, 'SIGSTOP');
    await check().finally(() => process.kill(processId, 'SIGCONT'));
  };
  const page = await browser.open(JSON.parse(await user.orrery('dashboard', '--json')).url);
  const services = page.getByRole('region', { name: 'Services and hosts' });
  const allWell = page.getByText('No problems found');
  await services.getByText('Note: clerk has 1 dead letter from jobs').waitFor();
  await allWell.waitFor();

  await whileFrozen('apiserver', async () => {
    const cause = services.locator('strong', { hasText: 'apiserver-1' }).first();
    await cause.waitFor();
    expect(await allWell.count()).toBe(0);
    await page.reload();
    await cause.waitFor();
    await checkScreen(page, 'application-frozen-apiserver');

    await services.getByRole('link', { name: 'Show the services' }).click();
    await page.getByRole('button', { name: /^nats.*healthy/ }).waitFor();
    await page.getByText('The API server is unreachable.').waitFor();
    await page.getByText('Nodes and pods are unknown').waitFor();
    expect(await page.getByRole('button', { name: 'Advance clock' }).isDisabled()).toBe(true);
    await page.getByRole('button', { name: /this host \d+ unhealthy/ }).click();
    await page.locator('.orrery-hosted', { hasText: 'apiserver-1' }).getByText('unhealthy').waitFor();
    await checkScreen(page, 'orrery-host');
  });
  await page.getByRole('link', { name: 'Application' }).click();
  await allWell.waitFor();

  await whileFrozen('nats', async () => {
    await services.getByText('NATS is down').waitFor();
    expect(await allWell.count()).toBe(0);
    await checkScreen(page, 'application-frozen-nats');
  });
}, 180_000);
