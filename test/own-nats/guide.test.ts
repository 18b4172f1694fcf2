/** @needs nats-server kubectl */
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { orreryScript, type Running, User } from '../support/command-user.ts';
import { eventually } from '../support/eventually.ts';
import { filesWith } from '../support/files-with.ts';
import { withoutAddOns } from '../support/orrery-command.ts';
import { GuideServer, guidePassword, writeGuideFiles } from './guide-server.ts';

jest.setTimeout(300_000);

const user = new User();
const failureOf = async (...args: string[]) => (await user.start(orreryScript, ...args).ended).stderr;

beforeAll(() => writeGuideFiles(user));
afterAll(() => user.leave());

it("a Deployment rolls out on the guide's server, whose other streams outlive the cluster", async () => {
  const server = await GuideServer.start(user);
  const others = ['orders', 'orrery-registry-copy20300101', 'orrery_events_theirs'];
  for (const name of others) await server.createStream(name, `theirs.${name}`);
  const flags = ['--nats-url', server.url, '--containers=simulated', ...withoutAddOns()];
  const { kubeconfig, data } = JSON.parse(await user.orrery('up', 'dev', ...flags, '--processes', '--json'));
  const kubectl = (line: string) => user.run('kubectl', `--kubeconfig=${kubeconfig}`, ...line.split(' '));
  await kubectl('create deployment web --image=nginx --replicas=2');
  await kubectl('rollout status deployment/web --timeout=2m');
  expect(await user.orrery('status', 'dev')).toMatch(/external-nats +nats +running/);
  expect(await failureOf('kill', 'nats', '--data', data)).toContain('does not start, stop or kill');
  expect(await failureOf('up', 'second', ...flags)).toContain('runs in this NATS account');
  await user.orrery('backup', join(data, 'backup'), '--data', data);
  expect(filesWith(data, guidePassword)).toEqual([]);
  // Consumers would get by without JetStream, by polling storage.
  expect(
    filesWith(join(data, 'logs'), 'broker refused', 'log delivery lost', 'cannot write to the registry log'),
  ).toEqual([]);

  await user.orrery('down', 'dev');
  expect(await user.orrery('up', 'dev', '--reset=processes')).toContain('on your NATS');
  expect(await server.streams()).toHaveLength(others.length + 2);
  await user.orrery('down', 'dev', '--remove');
  expect(await server.streams()).toEqual(others);
});

it('a deployment has no NATS of its own, and its services keep a second deployment out [long]', async () => {
  const server = await GuideServer.start(user);
  await storageOf('first', server);
  const workloads = await user.run('kubectl', 'kustomize', 'first');
  expect([workloads.includes('orrery.local/storage'), workloads.includes('orrery.local/nats')]).toEqual([true, false]);
  await eventually('storage writes the registry log', async () => (await server.streams()).length === 2);
  const { exitCode, stdout, stderr } = await (await storageOf('second', server)).ended;
  expect([exitCode, stdout + stderr]).toEqual([1, expect.stringMatching(/another cluster.*namespace first/)]);
});

/** Writes a deployment, and runs its storage with the paths of the container moved into the home. */
async function storageOf(name: string, { url }: GuideServer): Promise<Running> {
  await user.orrery('deployment', 'write', name, '-n', name, '--nats-url', url);
  const file = join(user.home, name, 'storage/config/storage.json');
  const text = readFileSync(file, 'utf8').replaceAll('$(HOSTNAME)', 'storage-1');
  writeFileSync(file, text.replace(/\/(etc|var\/lib)\/orrery/g, dirname(file)));
  const program = join(orreryScript, '../../dist/programs/storage.js');
  return user.start(process.execPath, program, file, '--set=probePort=null', '--set=metricsPort=null');
}
