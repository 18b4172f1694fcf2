/** @needs linux, script, bash */
import { lstatSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { orreryScript, User } from '../support/command-user.ts';

describe('a cluster with a name [ordered]', () => {
  const user = new User();
  const kubeconfig = join(user.home, '.kube/config');
  const own =
    '# mine\napiVersion: v1\nkind: Config\nclusters: []\nusers: []\ncontexts:\n- name: job\ncurrent-context: "job"\n';
  let screen: string;

  beforeAll(async () => {
    mkdirSync(join(user.home, '.kube'));
    writeFileSync(join(user.home, 'dotfile'), own);
    symlinkSync('../dotfile', kubeconfig);
    // `script` gives the command a terminal.
    const up = `"$ORRERY" up dev --bus memory --kubeconfig-merge --controllers '*,-job-controller'`;
    screen = await user.run('script', '-qec', up, '/dev/null');
  });
  afterAll(() => user.leave());

  it('starts with progress and colours on a terminal', () => {
    expect(screen).toContain('\u001b[Kstarting');
    expect(screen).toContain('\u001b[32mready');
  });

  it('is listed, without colours in a pipe', async () => {
    expect(await user.orrery('list')).toMatch(/^NAME .*\ndev +running +1 +https:\/\/127.0.0.1:\d+ /);
  });

  it('has its services completed by bash', async () => {
    const script =
      'source <("$ORRERY" completion bash); COMP_WORDS=(orrery logs --name dev sch); COMP_CWORD=4; _orrery "$ORRERY"; declare -p COMPREPLY';
    expect(await user.run('bash', '--norc', '-c', script)).toContain('([0]="scheduler" [1]="scheduler-1")');
  });

  it('shows what kubectl causes on the bus and in the registry log, but no secret', async () => {
    const events = user.start(orreryScript, 'events', '-f', '--name=dev');
    const json = user.start(orreryScript, 'events', '-f', '--json', '--name=dev');
    await Promise.all([events.prints(/following/), json.prints(/following/)]);
    await user.run('kubectl', 'create', 'secret', 'generic', 'key', '--from-literal=word=sesame');
    await user.run('kubectl', 'create', 'deployment', 'web', '--image=web');
    await events.prints(/#\d+ ADDED +secrets default\/key/);
    await events.prints(/scheduler-1 → api.system:kube-scheduler method=POST path=\S+binding/);
    await events.prints(/apiserver-1 ← kv(\.storage-1)? .*txn.succeeded=true/);
    await events.prints(/MODIFIED pods default\/web-\S+ .*spec.nodeName/);
    expect((await events.stop()).stdout).not.toContain(btoa('sesame'));
    await json.prints(/"kind":"Deployment"/);
    const { stdout } = await json.stop();
    expect(stdout).toContain(`"data":{"word":"${btoa('(masked)')}"}`);
    expect(stdout).not.toContain(btoa('sesame'));
    const shown = await user.orrery('events', 'registry.core.secrets', '--json', '--show-secrets', '--name=dev');
    expect(shown).toContain(btoa('sesame'));
  });

  it('stops following when nobody reads any more', async () => {
    const printed = await user.start('sh', '-c', '{ "$ORRERY" events -f --name=dev; echo $? >&2; } | true').ended;
    expect(printed.stderr).toMatch(/^0$/m);
  });

  it('gives past events of one subject as JSON', async () => {
    const event = JSON.parse(await user.orrery('events', 'registry.*.nodes', '--tail=1', '--json', '--name=dev'));
    expect(event).toMatchObject({ type: 'orrery.registry.v1.Event', message: { object: { kind: 'Node' } } });
  });

  it('follows the log of one service, which runs the chosen controllers', async () => {
    const logs = user.start(orreryScript, 'logs', 'controller-manager', '-f', '--tail=100', '--name=dev');
    const started = await logs.prints(/controllers started.*\n/);
    expect(started).toContain('"cronjob-controller"');
    expect(started).not.toContain('"job-controller"');
    await user.orrery('stop', 'controller-manager-1', '--name=dev');
    await logs.prints(/controller-manager-1 service stopped/);
    expect((await logs.stop()).stdout).not.toContain('kubelet-node-1');
  });

  it.each([
    ['logs sheduler --name=dev', /no "sheduler" .* scheduler-1/],
    ['logs pod/web --name=dev', /orrery logs --pod web/],
    ['events pods', /begins with one of registry/],
    ['down ../dev --remove', /lower-case letters/],
    ['down --data=. --remove', /needs the name/],
    ['up --ephemeral --data=.', /not empty/],
    ['status \u001b[2J', /"\\u001b\[2J"/],
  ])('refuses %j', async (line, reason) => {
    expect(await user.start(orreryScript, ...line.split(' ')).ended).toEqual({
      exitCode: 2,
      stdout: '',
      stderr: expect.stringMatching(reason),
    });
  });

  it.each([
    ['why pod nothing --name=dev', 'pods "nothing" not found in namespace default; kubectl get pods -A'],
    ['up --data=/dev/null', '/dev/null is not a directory'],
  ])('says what is wrong with %j', async (line, reason) => {
    await expect(user.orrery(...line.split(' '))).rejects.toThrow(reason);
  });

  it('says that a folder is too deep for its socket', async () => {
    await expect(user.orrery('up', '--bus=memory', '--port=0', `--data=${'x'.repeat(100)}`)).rejects.toThrow(
      'shorter path',
    );
  });

  it('leaves the kubeconfig as it was, and lets its followers end', async () => {
    const events = user.start(orreryScript, 'events', '-f', '--name=dev');
    await events.prints(/following/);
    expect(JSON.parse(await user.orrery('down', 'dev', '--remove', '--json'))).toMatchObject({ removed: true });
    expect(await events.ended).toMatchObject({ exitCode: 0 });
    expect(readFileSync(kubeconfig, 'utf8')).toBe(own);
    expect(lstatSync(kubeconfig).isSymbolicLink()).toBe(true);
  });
});
