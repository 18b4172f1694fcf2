/**
 * @needs go, mkfs.ext4, losetup, perl
 * @ordered
 */
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { retried } from '../support/test-machine.ts';
import { HostNetwork } from './harness/host-network.ts';

jest.setTimeout(240_000);

const network = new HostNetwork(2);
const [server, worker] = [network.host(1), network.host(2)];
const secret = 'n0t-for-others';
const isReady = retried('orrery status --check > /dev/null 2>&1');
const argumentsOn = (host: typeof server) => host.shell('ps -ewwo args');
let token: string;
let invitation: string[];

async function unitCommand(): Promise<string[]> {
  const words = /^ExecStart=(.*)/m.exec(await worker.shell('orrery host unit'))?.[1];
  return JSON.parse(`[${words?.replaceAll('" "', '", "')}]`);
}

beforeAll(() => network.start(), 900_000);
afterAll(() => network.remove());

it("no process of a server shows a credential of the cluster's file", async () => {
  const spec = { apiVersion: 'orrery.dev/v1alpha1', kind: 'Cluster', logLoki: `http://127.0.0.1:9/?key=${secret}` };
  await server.shell(
    'echo "$1" > own.yaml; orrery up --config own.yaml --node-ip "$2"',
    JSON.stringify(spec),
    server.address,
  );
  const shown = await argumentsOn(server);
  expect(shown).toContain(` run --data ${server.data}`);
  expect(shown + (await server.shell('orrery host unit'))).not.toContain(secret);
  const words = (await server.shell('orrery token create')).split(' ').slice(1);
  [, token = ''] = words.splice(words.indexOf('--token'), 2);
  invitation = words;
});

it('join reads its token from a file or a variable', async () => {
  const wrong = 'abcdef.0123456789abcdef';
  const attempt = (script: string) => worker.shell(`exec 2>&1; ! ${script}`, ...invitation);
  await worker.shell('printf "%s\\r\\n" "$1" > wrong', wrong);
  expect(await attempt('orrery "$@" --token-file wrong')).toContain('the token is unknown');
  expect(await attempt(`ORRERY_JOIN_TOKEN=${wrong} orrery "$@"`)).toContain('the token is unknown');
  expect(await attempt('orrery "$@" --token-file absent')).toContain('absent cannot be read');
  expect(await attempt(`orrery "$@" --token-file wrong --token ${wrong}`)).toContain('exclude each other');
});

it('a join in the foreground hides its token and the query of a URL', async () => {
  await worker.shell(
    `echo 'bufferBytesMax: 1073741824' > logs.yaml; orrery "$@" > joined 2>&1 < /dev/null &
    ${retried('grep -q "this host is the node" joined')}`,
    ...[...invitation, '--token', token, '--foreground'],
    ...['--log-config', 'logs.yaml', '--log-otlp', `http://127.0.0.1:9/?api-key=${secret}`],
  );
  const shown = await argumentsOn(worker);
  expect(shown).toMatch(/join .*--foreground/);
  expect(shown).not.toMatch(new RegExp(`${secret}|${token}`));
});

it("a worker's unit has no credential, and starts it from another directory with the same options", async () => {
  expect(await worker.shell('orrery host unit; orrery down > /dev/null')).not.toContain(secret);
  const command = await unitCommand();
  await worker.shell(`(cd /; exec "$@") > resumed 2>&1 < /dev/null & ${isReady}`, ...command);
  const { logConfig, logOtlp } = JSON.parse(await worker.shell('cat .orrery/cluster-record.json')).resolved;
  expect([logConfig, logOtlp]).toEqual([`${worker.environment.HOME}/logs.yaml`, expect.stringContaining(secret)]);
});

it("the signal of a unit's restart leaves the cluster running, and the next command stays with it until SIGTERM [long]", async () => {
  const launcher = () => worker.shell('pgrep -f "[o]rrery.*run --data" || true');
  const signal = (name: string) =>
    worker.shell(`pkill -${name} -f "[j]oin .*--reattach"; ${retried('! pgrep -f "[j]oin .*--reattach" > /dev/null')}`);
  const before = await launcher();
  await signal('USR2');
  await worker.shell(
    `(cd /; exec "$@") > again 2>&1 < /dev/null & ${retried('grep -q "staying with" again')}`,
    ...(await unitCommand()),
  );
  expect([before, await launcher()]).toEqual([expect.stringMatching(/^\d+$/), before]);
  await signal('TERM');
  expect(await launcher()).toBe('');
});

it("a unit reads a proxy's password from a file that only root reads", async () => {
  const unit = await worker.shell(`HTTPS_PROXY=http://u:${secret}@127.0.0.1:9 orrery host unit`);
  const file = /^EnvironmentFile=-(.*)/m.exec(unit)?.[1] ?? '';
  expect(unit).not.toContain(secret);
  expect(await worker.shell('stat -c %a "$1"; cat "$1"', file)).toMatch(new RegExp(`^600\\n.*${secret}`, 's'));
});
