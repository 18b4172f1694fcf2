/** @ordered */
import { delimiter, join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { orreryScript, User } from '../support/command-user.ts';

const user = new User();
const orrery = (line: string) => user.orrery(...line.split(' '));
const withKubeconfig = (files: string, line: string) =>
  user.start('env', `KUBECONFIG=${files}`, orreryScript, ...line.split(' ')).ended;
const usesDev = { exitCode: 0, stderr: expect.stringContaining('using the cluster dev, which KUBECONFIG names') };
let dev: string;

beforeAll(async () => {
  dev = JSON.parse(await orrery('up dev --bus memory --kubeconfig-merge --json')).kubeconfig;
  await orrery('up --bus memory --port 0');
});
afterAll(() => user.leave());

it('a running ./.orrery comes before KUBECONFIG, and a repeated down stops no second cluster', async () => {
  const stderr = expect.stringMatching(
    /^orrery: using the cluster in .*\.orrery, and not the one that KUBECONFIG names\n$/,
  );
  for (const line of ['status', 'down', 'down'])
    expect(await withKubeconfig(dev, line)).toMatchObject({ exitCode: 0, stderr });
});

it('commands use the cluster of KUBECONFIG, also through a merged context', async () => {
  expect(await withKubeconfig(dev, 'snapshot save marker')).toMatchObject(usesDev);
  expect(await orrery('snapshot list --name dev')).toContain('marker');
  const merged = ['missing', join(user.home, '.kube/config')].join(delimiter);
  expect(await withKubeconfig(merged, 'why node/node-1')).toMatchObject(usesDev);
});

it.each([
  ['.kube/config', 'why node/node-1 --data .orrery'],
  ['.orrery/kubeconfig', 'why node/node-1'],
])('with KUBECONFIG=%s, %s names the stopped cluster that it reads [long]', async (file, line) => {
  expect((await withKubeconfig(file, line)).stderr).toMatch(/^orrery: .* stopped cluster in .*\.orrery\n$/);
});

it('list, status and start say that the clock is paused [long]', async () => {
  expect(await orrery('list')).not.toContain('paused');
  await orrery('stop scheduler-1 --name dev');
  await orrery('time pause --name dev');
  expect(await orrery('list')).toMatch(/dev +running, clock paused/);
  for (const line of ['status', 'start scheduler-1 --timeout 1s'])
    expect((await withKubeconfig(dev, line)).stderr).toContain('clock is paused');
});
