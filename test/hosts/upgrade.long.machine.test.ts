/**
 * @needs go, mkfs.ext4, losetup, perl
 * @ordered
 */
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { eventually } from '../support/eventually.ts';
import { succeeded } from '../support/orrery-command.ts';
import { retried } from '../support/test-machine.ts';
import { HostNetwork } from './harness/host-network.ts';

jest.setTimeout(240_000);
/** With empty caches, Go first compiles nats-server. */
const startTimeoutMs = 900_000;

const network = new HostNetwork(2);
const [server, worker] = [network.host(1), network.host(2)];
const instance = `kube-proxy-${worker.nodeName}`;
const replace = () => worker.run(['node', 'build/dist/programs/orrery.js', 'upgrade', '--instance', instance]);
const statusRow = () => server.shell('orrery status | grep "$1"', instance);
const encryption = {
  apiVersion: 'apiserver.config.k8s.io/v1',
  kind: 'EncryptionConfiguration',
  resources: [{ resources: ['secrets'], providers: [{ identity: {} }] }],
};

function changeSpec(fields: object, flag = ''): Promise<string> {
  const spec = { apiVersion: 'orrery.dev/v1alpha1', kind: 'Cluster', podTraffic: 'tunneled', ...fields };
  return server.shell(`echo "$1" > next.json; orrery upgrade ${flag} --config next.json`, JSON.stringify(spec));
}

beforeAll(async () => {
  await network.start();
  await server.up('--node-ip', server.address, '--pod-traffic=routed');
  await worker.shell(`${await server.shell('orrery token create')} --processes`);
  await worker.shell(`package=$(dirname "$(readlink -f "$(command -v orrery)")")/..
    mkdir -p build/dist/programs; cp "$package/package.json" build; cp "$package"/dist/programs/*.*js build/dist/programs`);
}, startTimeoutMs);
afterAll(() => network.remove());

it('runs one instance of a worker with another build, also after a kill from the server', async () => {
  succeeded(await replace());
  succeeded(await server.orrery('kill', instance));
  succeeded(await server.orrery('start', instance));

  expect(await statusRow()).toContain('replaced');
  expect(await worker.shell('ps -eo args')).toContain('build/dist/programs/kube-proxy.js');
});

it('upgrades all hosts in turn, which undoes the replacement and keeps --processes', async () => {
  succeeded(await server.orrery('upgrade', '--all-hosts', '--kubernetes-version=1.37'));

  expect(await statusRow()).not.toContain('replaced');
  expect(await worker.shell('ps -eo args')).toMatch(/(?<!build)\/dist\/programs\/kube-proxy\.js/);
  expect((await server.kubectl('get', 'nodes')).match(/v1\.37/g)).toHaveLength(2);
});

it('rolls a changed specification over the server and the worker', async () => {
  const routed = () => worker.shell('ip route show via "$1" dev eth0', server.address);
  expect(await routed()).not.toBe('');
  await changeSpec({ encryptionProviderConfig: encryption }, '--all-hosts');

  await eventually('the worker uses the tunnel', async () => (await routed()) === '');
  expect(await worker.shell('ip link show type vxlan')).not.toBe('');
});

it("keeps the running launcher's copy of the keys when the next specification names another file", async () => {
  await server.shell('echo "$1" > keys.json', JSON.stringify(encryption));
  await changeSpec({ encryptionProviderConfig: `${server.environment.HOME}/keys.json` });
  expect(await server.shell('cat .orrery/config-files/encryption-provider-config')).toContain('identity');
});

it('returns to the former build where the new one does not start', async () => {
  await worker.shell('echo "process.exit(1)" > build/dist/programs/kube-proxy.js');

  expect(await replace()).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('its former build again') });
  expect(await statusRow()).toMatch(/running(?!.*replaced)/);
  await server.shell(retried('orrery status --check --all > /dev/null 2>&1'));
});

it("shows a single server's lost worker, which --all=false leaves out of the check and the JSON", async () => {
  await worker.cutPower();

  const [text, json] = await Promise.all([
    server.shell('orrery status --check --all=false'),
    server.shell('orrery status --json --all=false'),
  ]);
  expect(text).toContain(`(${worker.address}) is unreachable`);
  expect(json).not.toContain(worker.nodeName);
});

it('fails --check for that worker, and has it in the JSON', async () => {
  const { exitCode, stdout, stderr } = await server.orrery('status', '--check', '--json');
  expect([exitCode, stderr]).toEqual([1, expect.stringContaining(`not healthy: ${worker.nodeName}`)]);
  expect(JSON.parse(stdout)).toContainEqual(expect.objectContaining({ host: worker.nodeName, healthy: false }));
});
