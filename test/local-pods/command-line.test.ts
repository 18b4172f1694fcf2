/**
 * @needs kubectl, ps
 * @ordered
 */
import { existsSync, mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { processFacts } from '@orrery/cluster/basics';
import { orreryScript, User } from '../support/command-user.ts';
import { eventually } from '../support/eventually.ts';
import { filesWith } from '../support/files-with.ts';
import { mappingsOf, untilProcesses } from './mapped-processes.ts';

const user = new User();
afterAll(() => user.leave());

const binary = join(user.home, 'my bin/app');
const token = `token-${process.pid}`;
const script = `#!${process.execPath}
const { GOCOVERDIR, TOKEN } = process.env;
process.on('SIGTERM', () => {
  if (GOCOVERDIR) require('node:fs').writeFileSync(GOCOVERDIR + '/' + process.pid, TOKEN);
  process.exit();
});
console.log(process.pid, JSON.stringify(process.argv.slice(2)));
setInterval(() => {}, 1000);
`;
mkdirSync(join(user.home, 'my bin'));
writeFileSync(binary, script, { mode: 0o755 });

const run = `--run=app='my bin/app' "two words"`;
const attempt = (...args: string[]) => user.start(orreryScript, ...args).ended;
const kubectl = (...args: string[]) => user.run('kubectl', '--kubeconfig=.orrery/kubeconfig', ...args);

/** The PID of the one process, once it handles SIGTERM. */
async function started(): Promise<number> {
  const [pid = 0] = await untilProcesses(user, 1);
  await eventually('it has logged', async () => (await kubectl('logs', 'app')).includes(`${pid} [`));
  return pid;
}

it.each([
  [['up', '--run=app'], 'expected IMAGE=COMMAND'],
  [['up', '--run=app=bin/gone'], 'bin/gone does not exist'],
  [['up', run, '--run-env=UNSET'], '--run-env UNSET: this variable is not set'],
  [['up', run, '--topology=ha'], 'start it without --topology ha'],
  [['up', run, '--node-ip=192.0.2.1'], 'do not run with --node-ip'],
  [['envtest', run, '--preset=bare'], '--run needs --preset full'],
])('rejects %j before it starts anything [2 of refusals]', async (args, message) => {
  expect(await attempt(...args)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(message) });
  expect(existsSync(join(user.home, '.orrery'))).toBe(false);
});

describe('a cluster from orrery up --run', () => {
  const flags = ['--port=0', '--bus=memory', '--run-mode=plain'];

  it('reports its mapping and mode, and that no pod matches', async () => {
    const env = ['--run-env=TOKEN', '--run-env=GOCOVERDIR=cover'];
    const greeting = await user.run('env', `TOKEN=${token}`, orreryScript, 'up', ...flags, run, ...env);
    expect(greeting).toContain(`my bin/app' 'two words' with TOKEN, GOCOVERDIR\nlocal binaries run in plain mode`);
    expect((await attempt('status')).stderr).toContain('no running container has the image app');
  });

  it('runs the binary, and keeps its environment private', async () => {
    await kubectl('run', 'app', '--image=app:1', '--', 'of-pod');
    const pid = await started();

    expect(await kubectl('logs', 'app')).toContain('["two words","of-pod"]');
    expect(await user.orrery('status')).toMatch(new RegExp(`^app +default/app +app +${pid} `, 'm'));
    expect(await user.run('ps', '-Awwo', 'args')).not.toContain(token);
    expect(JSON.stringify(await mappingsOf(user))).not.toContain(token);
    expect(statSync(join(user.home, '.orrery/local-binaries.json')).mode & 0o077).toBe(0);
  });

  it('passes its mappings to a fork, and not to a backup [long]', async () => {
    expect(await user.orrery('fork', 'copy')).toContain('app runs ');
    expect(await untilProcesses(user, 1, '--name=copy')).not.toEqual(await untilProcesses(user, 1));
    await user.orrery('down', 'copy', '--remove');

    await user.orrery('backup', 'saved');
    expect(filesWith(join(user.home, 'saved'), token)).toEqual([]);
  });

  it('keeps them in an upgrade [long]', async () => {
    const before = await started();
    await user.orrery('upgrade');
    expect(await started()).not.toBe(before);
    expect(processFacts(before)).toBeUndefined();
  });

  it('lets the process terminate gracefully at down', async () => {
    const pid = await started();
    await user.orrery('down');
    expect(processFacts(pid)).toBeUndefined();
    expect(readFileSync(join(user.home, `cover/${pid}`), 'utf8')).toBe(token);
  });

  it('starts although the remembered binary is gone, and runs it once it is back', async () => {
    renameSync(binary, `${binary}.away`);
    expect(await attempt('up')).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('app does not exist') });
    await eventually('the pod says why', async () => /app does not exist/.test(await kubectl('describe', 'pod/app')));
    renameSync(`${binary}.away`, binary);
    await started();
  });

  it('does not get an unmapped image back from a snapshot', async () => {
    await user.orrery('snapshot', 'save', 'mapped');
    await user.orrery('image', 'unmap', 'app');
    await user.orrery('snapshot', 'restore', 'mapped');
    expect(await mappingsOf(user)).toEqual({ mappings: [] });
    expect((await attempt('image', 'unmap', 'app')).stderr).toContain('app is not mapped');
  });

  it('takes mappings while it runs, and no other change', async () => {
    await user.orrery('up', ...flags, run);
    await started();
    expect(await user.orrery('image', 'map', 'other=~/my\\ bin/app')).toContain(`other runs '${binary}'`);
    expect((await attempt('up', run, '--nodes=2')).stderr).toContain('a cluster is running');
    expect((await attempt('up', run, '--run-mode=namespaces')).stderr).toContain('needs orrery down first');
  });

  it('keeps those when a start with others fails [long]', async () => {
    await user.orrery('down');
    expect((await attempt('up', '--reset=run', '--audit-policy=gone.yaml')).stderr).toContain('gone.yaml');
    expect(readFileSync(join(user.home, '.orrery/local-binaries.json'), 'utf8')).toContain('"other"');
  });

  it('drops them with --reset run [long]', async () => {
    expect((await attempt('up', '--processes')).stderr).toContain('drop its image mappings with --reset run');
    await user.orrery('up', '--reset=run');
    expect(await mappingsOf(user)).toEqual({ mappings: [] });
  });
});
