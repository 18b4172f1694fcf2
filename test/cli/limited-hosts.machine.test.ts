import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { orreryScript, User } from '../support/command-user.ts';
import { succeeded } from '../support/orrery-command.ts';

let user: User;
beforeEach(() => {
  user = new User();
});
afterEach(() => user.leave());

/** Runs `orrery` in a mount namespace that a shell script has changed. */
const after = (script: string, ...args: string[]) =>
  user.start('unshare', '--mount', 'sh', '-ec', `${script}\nexec "$@"`, 'sh', orreryScript, ...args).ended;
/** Merged /usr makes one file of several on `PATH`. */
const hide = (program: string): string =>
  `for folder in $(echo "$PATH:/usr/sbin:/sbin" | tr : ' '); do
    if [ -f $folder/${program} ]; then mount --bind /dev/null $folder/${program}; fi
  done`;
/** As Docker starts a container. */
const dropCapabilities = 'set -- setpriv --bounding-set=-net_admin,-sys_admin "$@"';
const kubectl = (...args: string[]) => user.run('kubectl', '--kubeconfig', '.orrery/kubeconfig', ...args);

describe('orrery up', () => {
  it('finds nats-server outside PATH, uses the in-memory bus without it, and keeps the objects across both [long]', async () => {
    const up = async (script: string) => succeeded(await after(script, 'up', '--port=0', '--containers=simulated'));
    const userPath = `PATH=$(echo "$PATH" | tr : '\\n' | grep -v '^\\(/usr\\)\\?/sbin$' | paste -sd:)`;
    const deploy = async (name: string) => {
      await kubectl('create', 'deployment', name, '--image=web');
      await kubectl('rollout', 'status', `deployment/${name}`);
    };

    expect(await up(userPath)).toContain('on NATS');
    await deploy('first');
    await user.orrery('down');
    expect(await up(hide('nats-server'))).toMatch(
      /^using the in-memory bus and simulated pods; nats-server was not found: .*nats-server.*\n\nready/,
    );
    await deploy('second');
    await user.orrery('down');
    expect(await up('')).toContain('on NATS');
    await deploy('third');
    expect(await kubectl('get', 'pods')).toMatch(/first.*\nsecond.*\nthird.*\n$/);
  });

  it('refuses --processes without nats-server before it writes anything, and points to orrery doctor', async () => {
    const { exitCode, stderr } = await after(hide('nats-server'), 'up', '--processes');
    expect(exitCode).toBe(2);
    expect(stderr).toMatch(/^orrery: --processes needs NATS, but nats-server was not found: .*\norrery doctor /);
    expect(existsSync(join(user.home, '.orrery'))).toBe(false);
  });

  it('runs simulated pods with volumes as root without capabilities [long]', async () => {
    const stdout = succeeded(await after(dropCapabilities, 'up', '--port=0', '--processes'));
    expect(stdout).toMatch(/^pods will be simulated:\n {2}root lacks CAP_NET_ADMIN and CAP_SYS_ADMIN here/);
    await kubectl('create', 'deployment', 'web', '--image=web');
    await kubectl('rollout', 'status', 'deployment/web', '--timeout=60s');
    expect(await after(dropCapabilities, 'down')).toMatchObject({ exitCode: 0, stderr: '' });
  });
});

describe('orrery doctor', () => {
  const checkAfter = async (script: string) => {
    const { up, checks } = JSON.parse(succeeded(await after(script, 'doctor', '--json', '--data=merged/data')));
    return { ...up, failed: checks.filter(({ ok }: { ok: boolean }) => !ok).map(({ name }: { name: string }) => name) };
  };

  it.each([
    ['cgroups', 'mount -o remount,bind,ro /sys/fs/cgroup/memory || mount -o remount,bind,ro /sys/fs/cgroup'],
    ['data-folder', 'mkdir a b merged; mount -t overlay -o lowerdir=a:b overlay merged'],
    ['runc', hide('runc')],
    ['busybox', hide('busybox')],
  ])('reports that pods would be simulated because of: %s [2 of obstacles]', async (name, script) => {
    expect(await checkAfter(script)).toEqual({ bus: 'nats', containers: 'simulated', failed: [name] });
  });

  it('reports a dynamically linked busybox, with which containers still run [long]', async () => {
    const script = 'mkdir bin; cp /bin/sh bin/busybox; PATH=$PWD/bin:$PATH';
    expect(await checkAfter(script)).toEqual({ bus: 'nats', containers: 'runc', failed: ['static-busybox'] });
  });
});

describe('orrery down without the capabilities to clean up', () => {
  const lastStartWasReal = (...folders: string[]): string => {
    const data = join(user.home, '.local/state/orrery/dev');
    for (const folder of folders) mkdirSync(join(data, folder), { recursive: true });
    writeFileSync(join(data, 'cluster.json'), '{"containers":"runc","nodes":1}');
    return data;
  };

  it('succeeds after a start that failed before it made anything', async () => {
    const data = lastStartWasReal('run');
    expect(await after(dropCapabilities, 'down', 'dev', '--remove')).toMatchObject({ exitCode: 0, stderr: '' });
    expect(existsSync(data)).toBe(false);
  });

  it('succeeds, says what may be left, and keeps a folder that may have mounts', async () => {
    const data = lastStartWasReal('run', 'nodes');
    const { exitCode, stderr } = await after(dropCapabilities, 'down', 'dev', '--remove');
    expect(exitCode).toBe(0);
    expect(stderr).toContain('containers and network rules may be left, because root lacks CAP_NET_ADMIN');
    expect(existsSync(data)).toBe(true);
    // This machine's own rules are not that folder's to remove.
    writeFileSync(join(data, 'cluster.json'), '{"containers":"simulated","nodes":1}');
  });
});
