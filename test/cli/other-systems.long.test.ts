/** @needs linux */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { processFacts } from '../../libs/cluster/src/process-records/process-facts.driver.ts';
import { orreryScript, User, untilRemoved } from '../support/command-user.ts';
import { repository } from '../support/orrery-command.ts';

const emulation = pathToFileURL(join(repository, 'test/cli/other-system.fixture.mjs'));

let user: User;
let platform: 'darwin' | 'win32';
beforeEach(() => {
  user = new User();
});
afterEach(async () => {
  await orrery('down');
  await user.leave();
});

const orrery = (...args: string[]) =>
  user.run('env', `EMULATED_PLATFORM=${platform}`, `NODE_OPTIONS=--import=${emulation}`, orreryScript, ...args);
const kubectl = (...args: string[]) => user.run('kubectl', '--kubeconfig', '.orrery/kubeconfig', ...args);

describe('on emulated macOS, without /proc [needs ps, kubectl] [long]', () => {
  beforeEach(() => {
    platform = 'darwin';
  });

  it('upgrade replaces the launcher, and down returns when it has exited', async () => {
    const first = JSON.parse(await orrery('up', '--bus=memory', '--port=0', '--json'));
    const second = JSON.parse(await orrery('upgrade', '--json'));
    expect(processFacts(first.pid)).toBeUndefined();
    expect(await kubectl('get', 'nodes')).toContain('node-1');
    await orrery('down');
    expect(processFacts(second.pid)).toBeUndefined();
    expect(existsSync(join(second.data, 'run'))).toBe(false);
  });
});

describe('on emulated Windows', () => {
  beforeEach(() => {
    platform = 'win32';
  });

  it('up uses the in-memory bus, status answers, and the objects survive down and up [needs kubectl]', async () => {
    expect(await orrery('up', '--port=0')).toMatch(/^using the in-memory bus.*\$env:KUBECONFIG = '/s);
    expect(await orrery('status')).toMatch(/apiserver-1 .*running/);
    await kubectl('create', 'configmap', 'kept');
    await orrery('down');
    const { pid } = JSON.parse(await orrery('up', '--port=0', '--json'));
    expect(await kubectl('get', 'configmaps')).toContain('kept');
    await orrery('down');
    expect(processFacts(pid)).toBeUndefined();
  });

  it('an ephemeral cluster needs --owner to detach, is listed, and is removed when the owner exits [long]', async () => {
    await expect(orrery('up', '--ephemeral', '--detach')).rejects.toThrow('on Windows, --detach needs --owner PID');
    const owner = user.start('cat');
    const { data } = JSON.parse(await orrery('up', '--ephemeral', '--detach', `--owner=${owner.child.pid}`, '--json'));
    expect(await orrery('list')).toContain(data);
    await owner.stop();
    await untilRemoved(data);
  });

  it('envtest writes batch files', async () => {
    const folder = (await orrery('envtest', 'bin')).trim();
    expect(readFileSync(join(folder, 'etcd.cmd'), 'utf8')).toMatch(/^@echo off\r\n.*"as-etcd" "--" %\*\r\n/s);
    expect(await user.run('ls', folder)).toBe('etcd.cmd\nkube-apiserver.cmd\nkubectl.cmd\n');
  });
});
