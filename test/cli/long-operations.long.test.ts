/** @needs linux */

import { once } from 'node:events';
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { orreryScript, User } from '../support/command-user.ts';
import { eventually } from '../support/eventually.ts';
import { watchHeartbeats } from '../support/watch-heartbeats.ts';

const user = new User();
const clusters = join(user.home, '.local/state/orrery');
const start = (...args: string[]) => user.start(orreryScript, ...args, '--name=dev');
const clock = async () => JSON.parse(await user.orrery('time', 'now', '--name=dev', '--json'));

beforeAll(() => user.orrery('up', 'dev', '--bus=memory', '--containers=simulated', '--kubeconfig-merge'));
afterAll(() => user.leave());

it('a long advance shows its progress with an estimate, and Ctrl-C ends it [long]', async () => {
  const endWatch = await watchHeartbeats(join(clusters, 'dev/kubeconfig'));
  const advance = start('time', 'advance', '8784h', '--json');
  await advance.prints(/ of 8784h0m0s done, about \S+ of real time left/);
  // Programs take lines with the prefix for warnings.
  expect((await advance.stop('SIGINT')).stderr).not.toMatch(/^orrery: .* of real time left/m);
  await eventually('the advance has ended', async () => (await clock()).operation === undefined);
  expect(Date.parse((await clock()).now)).toBeLessThan(Date.now() + 8000 * 3_600_000);
  endWatch();
});

it('Ctrl-C during a fork leaves nothing of it', async () => {
  const fork = start('fork', 'copy');
  await eventually('its launcher starts', async () => existsSync(join(clusters, 'copy/logs/launcher.log')));
  expect((await fork.stop('SIGINT')).stderr).toContain('interrupted; copy was not created');
  expect(readdirSync(clusters)).toEqual(['dev']);
  expect(readdirSync(join(clusters, 'dev/snapshots'))).toEqual([]);
});

it('an import from a silent server ends at its deadline [long]', async () => {
  const server = createServer((socket) => socket.on('error', () => undefined).resume()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const cluster = { server: `https://127.0.0.1:${(server.address() as AddressInfo).port}` };
  const config = {
    'current-context': 'silent',
    clusters: [{ name: 'silent', cluster }],
    users: [{ name: 'silent', user: { token: 'none' } }],
    contexts: [{ name: 'silent', context: { cluster: 'silent', user: 'silent' } }],
  };
  writeFileSync(join(user.home, 'silent.json'), JSON.stringify(config));
  const { stderr } = await user.start(orreryScript, 'import', 'other', '--kubeconfig=silent.json', '--timeout=1s')
    .ended;
  server.close();
  expect(stderr).toContain("timed out after 1 s waiting for the cluster's API discovery");
});

it('settle says that the clock is paused', async () => {
  await user.orrery('time', 'pause', '--name=dev');
  expect(await start('settle').ended).toMatchObject({
    stdout: 'settled\n',
    stderr: expect.stringContaining('the clock is paused'),
  });
});

it('kubectl is warned when it waits on a paused cluster [needs kubectl] [long]', async () => {
  await user.orrery('time', 'pause', '--name=dev');
  await user.run('kubectl', 'create', 'namespace', 'leaving');
  const { stderr } = await user.start('kubectl', 'delete', 'namespace', 'leaving', '--timeout=1s').ended;
  expect(stderr).toContain("Warning: the cluster's clock is paused");
});
