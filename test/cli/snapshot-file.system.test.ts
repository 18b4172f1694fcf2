/**
 * @needs linux, kubectl
 * @ordered
 */
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { encodeFile, FileDecoder } from '../../apps/orrery/src/commands/cluster-file/file-format.ts';
import { readRecord } from '../../apps/orrery/src/data-directory/record-file.driver.ts';
import { orreryScript, User, untilRemoved } from '../support/command-user.ts';
import { eventually } from '../support/eventually.ts';

jest.setTimeout(180_000);

const user = new User();
const inHome = (name: string) => join(user.home, name);
const dataOf = (name: string) => inHome(`.local/state/orrery/${name}`);
const on = (name: string, ...args: string[]) => user.run('kubectl', `--kubeconfig=${dataOf(name)}/kubeconfig`, ...args);
const outcome = (...args: string[]) => user.start(orreryScript, ...args).ended;
const tokenOf = async (name: string) => atob(await on(name, 'get', 'secret', 'token', '-ojsonpath={.data.token}'));

async function accepts(name: string, token: string): Promise<boolean> {
  writeFileSync(
    inHome('review.json'),
    JSON.stringify({ apiVersion: 'authentication.k8s.io/v1', kind: 'TokenReview', spec: { token } }),
  );
  return (
    (await on(name, 'create', '--validate=false', '-f', 'review.json', '-ojsonpath={.status.authenticated}')) === 'true'
  );
}

/** The exported file with more fields in its specification, as anybody could write it. */
async function withSpec(fields: object): Promise<Buffer> {
  const file = await FileDecoder.open(Readable.from([readFileSync(inHome('base.orrery'))]), 'base.orrery');
  const manifest = JSON.parse(String(await buffer(file.section())));
  const changed = JSON.stringify({ ...manifest, spec: { ...manifest.spec, ...fields } });
  return buffer(encodeFile([[Buffer.from(changed)], file.section()]));
}

beforeAll(async () => {
  const metadata = { name: 'token', annotations: { 'kubernetes.io/service-account.name': 'default' } };
  writeFileSync(
    inHome('token.json'),
    JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata, type: 'kubernetes.io/service-account-token' }),
  );
  await user.orrery('up', 'dev', '--bus=memory', '--nodes=2');
  await on('dev', 'create', '--validate=false', '-f', 'token.json');
  await user.orrery('settle', '--name=dev');
  await user.orrery('snapshot', 'save', 'base', '--name=dev');
  await user.orrery('snapshot', 'export', 'base', 'base.orrery', '--name=dev');
});
afterAll(() => user.leave());

it('starts a simulated cluster with new keys, and runs no service that the file names', async () => {
  writeFileSync(
    inHome('service.mjs'),
    `(await import('node:fs')).writeFileSync(${JSON.stringify(inHome('ran'))}, '');`,
  );
  writeFileSync(inHome('changed.orrery'), await withSpec({ userServices: [inHome('service.mjs')] }));

  const { exitCode, stderr } = await outcome('up', 'copy', '--from=changed.orrery');

  expect([exitCode, stderr]).toEqual([0, expect.stringContaining('dropped from the original cluster: --service')]);
  expect(existsSync(inHome('ran'))).toBe(false);
  expect(await on('copy', 'get', 'nodes', '-oname')).toBe('node/node-1\nnode/node-2\n');
  expect([await accepts('copy', await tokenOf('copy')), await accepts('copy', await tokenOf('dev'))]).toEqual([
    true,
    false,
  ]);
});

it('gives a fork the snapshot that it came from, until a save takes its name [long]', async () => {
  const owner = user.start('cat');
  const inFork = (...args: string[]) => user.orrery('snapshot', ...args, '--name=worker');
  await user.orrery('fork', 'worker', '--snapshot=base', `--remove-with=${owner.child.pid}`, '--name=copy');
  await on('worker', 'delete', 'secret', 'token');

  await inFork('restore', 'base');
  expect(await accepts('worker', await tokenOf('worker'))).toBe(true);
  expect(await on('worker', 'get', 'pods', '--all-namespaces', '-oname')).toBe('');
  expect(await inFork('list')).toContain('no snapshots');
  await inFork('save', 'base');
  expect(await inFork('list')).toContain('base');

  await owner.stop('SIGKILL');
  await untilRemoved(dataOf('worker'));
});

it("makes an existing directory private before it writes, and keeps the user's files when it is repeated [long]", async () => {
  const data = inHome('open');
  mkdirSync(data);
  chmodSync(data, 0o755);
  // The pipe stays open, so the import waits for the end of the file.
  const killed = user.start(orreryScript, 'up', '--from=-', '--data=open');
  killed.child.stdin?.on('error', () => undefined).write(readFileSync(inHome('base.orrery')));
  await eventually('the import has begun', async () => readRecord(data).unfilled !== undefined);
  const { mode } = statSync(data);
  await killed.stop('SIGKILL');
  writeFileSync(join(data, 'notes.txt'), 'mine');

  try {
    await user.orrery('up', '--from=base.orrery', '--data=open', '--port=0');
    expect([mode & 0o777, readFileSync(join(data, 'notes.txt'), 'utf8')]).toEqual([0o700, 'mine']);
    renameSync(join(data, 'notes.txt'), inHome('notes.txt'));
    // This fails for any entry of the cluster that a retry would take for the user's.
    await user.orrery('down', '--remove', '--data=open');
    expect(readdirSync(user.home)).not.toContain('open');
  } finally {
    await user.orrery('down', '--data=open');
  }
});

it('rejects what it cannot start, and leaves nothing [long]', async () => {
  const whole = readFileSync(inHome('base.orrery'));
  writeFileSync(inHome('altered'), Buffer.from(whole).fill('x', 2000, 2010));
  writeFileSync(inHome('longer'), Buffer.concat([whole, whole]));
  writeFileSync(inHome('huge'), whole);
  truncateSync(inHome('huge'), 65 * 2 ** 30);
  const cases = {
    'is damaged: its checksum': ['up', 'new', '--from=altered'],
    'data after its end': ['up', 'new', '--from=longer'],
    'the limit is 64 GiB': ['up', 'new', '--from=huge'],
    '--from and --nodes exclude': ['up', 'new', '--from=base.orrery', '--nodes=3'],
    'is not empty': ['up', 'dev', '--from=base.orrery'],
    '--force replaces it': ['snapshot', 'export', 'base', 'base.orrery', '--name=dev'],
  };
  for (const [message, args] of Object.entries(cases)) expect((await outcome(...args)).stderr).toContain(message);
  expect(existsSync(dataOf('new'))).toBe(false);
});
