/** @needs helm, kubectl */
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { User } from '../../support/command-user.ts';
import { repository } from '../../support/orrery-command.ts';

const user = new User();
afterAll(async () => {
  await user.orrery('down');
  await user.leave();
});

const chart = join(repository, 'test/node/simulated-workloads/chart');
const up = (...args: string[]) => user.orrery('up', '--bus=memory', '--port=0', ...args);
const helm = (...args: string[]) => user.run('helm', '--kubeconfig=.orrery/kubeconfig', ...args);
const kubectl = (...args: string[]) => user.run('kubectl', '--kubeconfig=.orrery/kubeconfig', ...args);

it('a chart that does not run fails helm, and passes it with warnings under --run-strict=false', async () => {
  await up('--run-strict=false');
  await helm('install', 'shop', chart, '--wait', '--timeout=60s');
  expect(await kubectl('logs', 'deployment/shop')).toContain('--run example.com/shop-operator:1=COMMAND');
  expect(await helm('test', 'shop', '--logs')).toContain('"kubectl" was not run');

  await user.orrery('down');
  await up('--reset=run-strict');
  await expect(helm('test', 'shop')).rejects.toThrow(/shop-test/);
  expect(await kubectl('get', 'pod', 'shop-test')).toContain('NotRun');
  await kubectl('wait', '--for=condition=Available=False', 'deployment/shop', '--timeout=60s');
});
