/**
 * @needs go, haproxy, curl, mkfs.ext4, losetup, perl
 * @ordered
 */
import { createHash } from 'node:crypto';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { eventually } from '../support/eventually.ts';
import { succeeded } from '../support/orrery-command.ts';
import type { Host } from './harness/host.ts';
import { HostCluster } from './harness/host-cluster.ts';
import { HostNetwork } from './harness/host-network.ts';

jest.setTimeout(600_000);

const network = new HostNetwork(3);
const [first, second, third] = [network.host(1), network.host(2), network.host(3)];
const cluster = new HostCluster(network);
const identity = { identity: {} };
const keys = (...names: string[]) => ({
  aescbc: { keys: names.map((name) => ({ name, secret: createHash('sha256').update(name).digest('base64') })) },
});
const common = {
  processes: true,
  tlsSans: [network.client.address],
  without: ['dashboard', 'log-collector', 'metrics-server', 'recorder'],
};
const specOf = (fields: object) =>
  JSON.stringify({ apiVersion: 'orrery.dev/v1', kind: 'Cluster', ...common, ...fields });

async function roll(host: Host, providers: object[], fields: object = {}) {
  const encryptionProviderConfig = {
    apiVersion: 'apiserver.config.k8s.io/v1',
    kind: 'EncryptionConfiguration',
    resources: [{ resources: ['secrets'], providers }],
  };
  await host.shell('echo "$1" > next.json', specOf({ encryptionProviderConfig, ...fields }));
  return host.run([...host.orreryCommand, 'upgrade', '--all-hosts', '--config=next.json'], '', 400_000);
}

const rewriteSecrets = () => first.shell('kubectl get secrets -A -o json | kubectl replace --validate=false -f -');
const readByAll = () =>
  Promise.all(network.hosts.map((host) => host.kubectl('get', 'secret/word', '-o=jsonpath={.data.word}')));
const word = Array(3).fill(btoa('treasure'));

beforeAll(async () => {
  await network.start();
  await first.shell('echo "$1" > cluster.json', specOf({}));
  await cluster.up('--config=cluster.json');
  for (const host of [second, third]) await cluster.join(host, 'server');
  await first.kubectl('create', 'secret', 'generic', 'word', '--from-literal=word=treasure');
}, 900_000);
afterAll(() => cluster.remove());

it('refuses to encrypt with a key that the other servers lack', async () => {
  const { exitCode, stderr } = await roll(second, [keys('one'), identity]);
  expect([exitCode, stderr]).toEqual([1, expect.stringMatching(/nothing was changed.*in two rounds/)]);
});

it('turns encryption on in two rounds', async () => {
  succeeded(await roll(second, [identity, keys('one')]));
  succeeded(await roll(third, [keys('one'), identity]));
  await rewriteSecrets();
  expect(await readByAll()).toEqual(word);
  await first.shell('orrery backup saved; grep -q k8s:enc:aescbc:v1:one saved/storage.db');
});

it('names the servers that a power cut has left behind, and completes the rotation when it is repeated', async () => {
  succeeded(await roll(first, [keys('one', 'two')]));
  const interrupted = roll(first, [keys('two', 'one')]);
  await eventually('one server has changed', async () => (await third.orrery('status')).stderr.includes('differs'));
  await first.cutPower();
  await interrupted;
  await first.boot();
  await cluster.restart(first);
  expect(await readByAll()).toEqual(word);
  const { exitCode, stderr } = await third.orrery('status', '--check', '--all');
  expect([exitCode, stderr]).toEqual([1, expect.stringContaining('encryption')]);

  succeeded(await roll(first, [keys('two', 'one')]));
  succeeded(await third.orrery('status', '--check', '--all'));
});

it('puts a server back that cannot read the Secrets without the old key', async () => {
  const { exitCode, stderr } = await roll(second, [keys('two')]);
  expect([exitCode, stderr]).toEqual([1, expect.stringContaining('it runs its earlier specification again')]);
  expect(await readByAll()).toEqual(word);
  succeeded(await third.orrery('status', '--check', '--all'));
});

it('drops the old key once the Secrets are rewritten, and every backup decrypts', async () => {
  await rewriteSecrets();
  succeeded(await roll(second, [keys('two')]));
  expect(await readByAll()).toEqual(word);
  for (const host of network.hosts)
    expect(await host.orrery('backup', 'last')).toMatchObject({ exitCode: 0, stderr: '' });
});
