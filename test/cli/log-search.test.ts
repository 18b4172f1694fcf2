/**
 * @needs linux, kubectl, nats-server
 * @ordered
 */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { orreryScript, User } from '../support/command-user.ts';

const user = new User();
const named = '--name=dev';
const logs = (...args: string[]) => user.start(orreryScript, 'logs', named, ...args);
const run = (name: string, nodeName: string, script: string) =>
  user.run(
    ...['kubectl', 'run', name, '--image=busybox', '--labels=app=shop'],
    ...[`--overrides=${JSON.stringify({ spec: { nodeName } })}`, '--command', '--', 'sh', '-c', `${script}; sleep 999`],
  );

beforeAll(async () => {
  await user.orrery('up', 'dev', '--bus=nats', '--containers=simulated', '--nodes=2', '--kubeconfig-merge');
  const following = logs('-f', '-l', 'app=shop');
  await run('cart', 'node-1', 'echo "cart \u001b[2J is full"');
  await following.prints(/cart.* is full/);
  await run('till', 'node-2', 'echo till is empty');
  await following.prints(/till is empty/);
  await following.stop();
  await user.run('kubectl', 'delete', 'pod', 'cart', '--now');
});
afterAll(() => user.leave());

it('prints the lines of all nodes in order, those of a deleted pod too, without control characters', async () => {
  expect((await logs('--pods', '--regex', ' is ').ended).stdout).toMatch(
    /^[\d:.]{12} default\/cart\/cart cart \\u001b\[2J is full\n[\d:.]{12} default\/till\/till till is empty\n$/,
  );
  expect(JSON.parse((await logs('-n', 'default', '-s', 'EMPTY', '--json').ended).stdout)).toMatchObject({
    ...{ node: 'node-2', pod: 'till', labels: { app: 'shop' }, stream: 'stdout', message: 'till is empty' },
  });
});

it('searches a service, and still prints only services without a search', async () => {
  const { stdout } = await logs('kubelet', '--search', 'service started').ended;
  expect(stdout.match(/kubelet-node-\d service started/g)).toHaveLength(2);
  expect((await logs().ended).stdout).not.toContain('till is empty');
});

it.each([
  [['--regex', '(a'], /invalid regular expression/],
  [['--since', 'yesterday'], /"yesterday" is not a point in time/],
  [['sheduler', '-s', 'x'], /no "sheduler"/],
  [['--pods', '-f', '--until', '1m'], /exclude each other/],
])('rejects %j [1 of mistakes]', async (args, message) => {
  expect(await logs(...args).ended).toMatchObject({ exitCode: 2, stderr: expect.stringMatching(message) });
});

it("counts --since from the cluster's time, for pods and services [long]", async () => {
  await user.orrery('time', 'advance', '11m', named);
  expect((await logs('--pods', '--since', '8m').ended).stdout).toBe('');
  expect((await logs('--pods', '--since', '1h').ended).stdout).toContain('till is empty');
  const following = logs('scheduler', '-f', '--since', '8m');
  await user.orrery('stop', 'scheduler-1', named);
  await user.orrery('start', 'scheduler-1', named);
  await following.prints(/service started/);
  await following.stop();
});

it('warns of a node that does not respond, and fails if none does', async () => {
  await user.orrery('stop', 'log-collector-node-2', named);
  const warning = expect.stringContaining('no logs from node-2');
  expect(await logs('--pods').ended).toMatchObject({
    exitCode: 0,
    stdout: expect.stringContaining('full'),
    stderr: warning,
  });
  expect(await logs('--node', 'node-2').ended).toMatchObject({ exitCode: 1, stderr: warning });
});
