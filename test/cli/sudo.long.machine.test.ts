import { chownSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { orreryScript, User } from '../support/command-user.ts';
import { eventually } from '../support/eventually.ts';
import { succeeded } from '../support/orrery-command.ts';

const nobody = 65_534;

describe('a cluster that was started with sudo', () => {
  let user: User;
  beforeEach(() => {
    user = new User();
    chownSync(user.home, nobody, nobody);
  });
  afterEach(() => user.leave());

  /** The variables that sudo sets. */
  const sudo = (command: string, ...args: string[]) =>
    user.run('env', `SUDO_UID=${nobody}`, `SUDO_GID=${nobody}`, `SUDO_COMMAND=${command}`, orreryScript, ...args);
  const asCaller = (...args: string[]) =>
    user.start('setpriv', `--reuid=${nobody}`, `--regid=${nobody}`, '--clear-groups', ...args).ended;

  it('can be used by the caller, needs sudo to stop, and then opens without it', async () => {
    const greeting = await sudo('/usr/bin/npm run up', 'up', 'dev', '--port=0', '--kubeconfig-merge');
    expect(greeting).toMatch(/^ {2}sudo env "PATH=\$PATH" \S+ down dev$/m);
    const [, kubeconfig = ''] = /KUBECONFIG=(\S+)/.exec(greeting) ?? [];
    succeeded(await asCaller('kubectl', '--kubeconfig', kubeconfig, 'create', 'configmap', 'kept'));
    const script = ['--command', '--', 'sh', '-c', 'echo began; sleep 1d'];
    succeeded(await asCaller('kubectl', 'run', 'web', '--image=orrery.local/hello:1', ...script));
    const runsLogged = async () =>
      (await asCaller(orreryScript, 'logs', '--name=dev', '--pods')).stdout.match(/began/g)?.length;
    await eventually("the pod's log is collected", async () => (await runsLogged()) === 1);
    expect(succeeded(await asCaller('kubectl', 'get', 'nodes', '-o=wide'))).toMatch(/node-1 +Ready/);
    expect(succeeded(await asCaller(orreryScript, 'status', 'dev'))).toMatch(/apiserver-1 .*running/);

    const refused = await asCaller(orreryScript, 'down', 'dev');
    expect(refused).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('`sudo orrery down` stops it') });
    succeeded(await asCaller('kubectl', 'get', 'nodes'));

    await sudo('/usr/bin/npm run down', 'down', 'dev');
    expect(await asCaller(orreryScript, 'down', 'dev')).toMatchObject({ exitCode: 0, stderr: '' });
    succeeded(await asCaller(orreryScript, 'up', 'dev'));
    expect(succeeded(await asCaller('kubectl', '--kubeconfig', kubeconfig, 'get', 'configmaps'))).toContain('kept');
    await eventually('the log of its next run is collected', async () => (await runsLogged()) === 2);
    succeeded(await asCaller(orreryScript, 'down', 'dev'));
    await user.orrery('down', 'dev', '--remove');
  });

  it("stays root's in a root shell, and the user's commands say so instead of reporting no cluster [long]", async () => {
    await sudo('/bin/bash', 'up', '--bus=memory', '--port=0');
    for (const command of ['status', 'down', 'up']) {
      const { exitCode, stderr } = await asCaller(orreryScript, command);
      expect({ command, exitCode, stderr }).toEqual({ command, exitCode: 1, stderr: expect.stringContaining('sudo') });
    }
  });
});
