/** @needs kubectl */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { Pod } from '@orrery/api/objects';
import { orreryScript, User } from '../support/command-user.ts';

/** A cluster in the home of a user of its own. */
class Session {
  readonly user = new User();
  private readonly data = join(this.user.home, 'data');

  orrery(...args: string[]): Promise<string> {
    return this.user.orrery(...args, '--data', this.data);
  }

  /** Returns when the pods of all services are ready. */
  async up(...flags: string[]): Promise<void> {
    await this.orrery('up', '--port=0', '--containers=simulated', ...flags);
    for (const name of await this.instances()) await this.ready(name);
  }

  async units(): Promise<{ instance: string; healthy: boolean }[]> {
    return JSON.parse((await this.user.start(orreryScript, 'status', '--json', '--data', this.data).ended).stdout);
  }

  async instances(): Promise<string[]> {
    return (await this.units()).map(({ instance }) => instance).sort();
  }

  start(...args: string[]) {
    return this.user.start('kubectl', '--kubeconfig', join(this.data, 'kubeconfig'), '-n', 'kube-system', ...args);
  }

  async kubectl(...args: string[]): Promise<string> {
    const { stdout, stderr } = await this.start(...args).ended;
    return stdout + stderr;
  }

  async pods(): Promise<Pod[]> {
    return JSON.parse(await this.kubectl('get', 'pods', '-ojson')).items;
  }

  /** Watches the pods until the output of the JSONPath template has a line that matches. */
  async watch(template: string, pattern: RegExp): Promise<void> {
    const watch = this.start('get', 'pods', '--watch', `-ojsonpath={.metadata.name} ${template}{"\\n"}`);
    await watch.prints(pattern);
    await watch.stop();
  }

  ready(name: string, status = 'True'): Promise<void> {
    return this.watch('{.status.conditions[?(@.type=="Ready")].status}', new RegExp(`^${name} ${status}$`, 'm'));
  }
}

describe('the services of orrery up as mirror pods [ordered]', () => {
  const session = new Session();
  const { user } = session;

  beforeAll(async () => {
    writeFileSync(join(user.home, 'kubelet.yaml'), 'maxPods: 1\n');
    await session.up('--bus=memory', '--nodes=2', '--kubelet-config=kubelet.yaml');
  });
  afterAll(async () => {
    await session.orrery('down');
    await user.leave();
  });

  it('has one Running pod for each row of orrery status, and a control-plane node', async () => {
    const pods = await session.pods();
    expect(pods.map(({ metadata }) => metadata.name)).toEqual(await session.instances());
    expect(await session.kubectl('get', 'pods', '-l', 'component=kube-scheduler', '-owide')).toMatch(
      /^scheduler-1 +1\/1 +Running +0 .* node-1 /m,
    );
    expect(await session.kubectl('get', 'nodes')).toMatch(/node-1 +Ready +control-plane .*\nnode-2 +Ready +<none>/);
  });

  it("serves a service's log, and no other's", async () => {
    const log = await session.kubectl('logs', 'controller-manager-1');
    const lines = log.trimEnd().split('\n');
    expect(log).toContain('controllers started');
    expect(new Set(lines.map((line) => JSON.parse(line).unit))).toEqual(new Set(['controller-manager-1']));
    expect(await session.kubectl('logs', 'controller-manager-1', '--tail=1')).toBe(`${lines.at(-1)}\n`);
  });

  it('follows orrery stop and start in the pod, its log and componentstatuses [long]', async () => {
    expect(await session.kubectl('get', 'cs')).toMatch(
      /scheduler +Healthy.*\ncontroller-manager +Healthy.*\netcd-0 +Healthy/,
    );
    const log = session.start('logs', 'controller-manager-1', '--follow');
    await log.prints(/controllers started/);
    await session.orrery('stop', 'controller-manager-1');
    await session.ready('controller-manager-1', 'False');
    expect(await session.kubectl('get', 'pod', 'controller-manager-1')).toMatch(/0\/1 +Stopped +0/);
    expect(await session.kubectl('get', 'cs', 'controller-manager')).toMatch(/Unhealthy +no instance holds the Lease/);

    await session.orrery('start', 'controller-manager-1');
    await log.prints(/controllers started[\s\S]*controllers started/);
    await session.ready('controller-manager-1');
    expect(await session.kubectl('get', 'pod', 'controller-manager-1')).toMatch(/1\/1 +Running +1 \(/);
    await log.stop();
  });

  it.each([
    ['exec', 'scheduler-1', '--', 'sh'],
    ['port-forward', 'scheduler-1', ':10259'],
  ])('refuses %s with the reason', async (...args) => {
    expect(await session.kubectl(...args)).toContain('mirrors an Orrery service and has no container');
  });

  it('reads no file outside the log folder', async () => {
    await session.kubectl('annotate', 'pod', 'storage-1', '--overwrite', 'orrery.dev/log-file=../kubeconfig');
    expect(await session.kubectl('logs', 'storage-1')).toContain('has no log file');
  });

  it('takes no pod capacity, and lets a node be drained [long]', async () => {
    await session.kubectl('cordon', 'node-2');
    await session.kubectl('create', 'deployment', 'web', '--image=web');
    await session.watch('{.spec.nodeName} {.status.phase}', /^web-\S+ node-1 Running$/m);
    const drained = await session.kubectl('drain', 'node-1');
    expect(drained.match(/evicting pod \S+/g)).toEqual([expect.stringContaining('kube-system/web-')]);
    expect(drained).toContain('node/node-1 drained');
    await session.kubectl('delete', 'deployment', 'web', '--cascade=foreground');
  });

  it('creates a deleted pod again, and leaves the others alone [long]', async () => {
    const versions = async () =>
      (await session.pods()).map(({ metadata }) => `${metadata.name} ${metadata.resourceVersion}`);
    const before = await versions();
    await session.kubectl('delete', 'pod', 'storage-1');
    await session.ready('storage-1');
    const changed = (await versions()).filter((one) => !before.includes(one));
    expect(changed).toEqual([expect.stringMatching(/^storage-1 /)]);
  });

  it('removes the pods of services that a restarted cluster no longer has [long]', async () => {
    await session.orrery('down');
    await session.up('--bus=memory', '--nodes=1', '--without=scheduler');
    await session.kubectl(
      'wait',
      '--for=delete',
      'pod/scheduler-1',
      'pod/kubelet-node-2',
      'pod/container-runtime-node-2',
    );
    expect((await session.pods()).map(({ metadata }) => metadata.name)).toEqual(await session.instances());
  });
});

describe('mirror pods of services that are processes [needs nats-server] [long]', () => {
  const session = new Session();

  beforeAll(() => session.up('--bus=nats', '--processes'));
  afterAll(async () => {
    await session.orrery('down');
    await session.user.leave();
  });

  it.each(['scheduler-1', 'apiserver-1', 'nats'])(
    'counts a restart after orrery kill %s [1 of services]',
    async (name) => {
      await session.orrery('kill', name);
      while (!(await session.units()).every(({ healthy }) => healthy));
      const container = '{.status.containerStatuses[0]';
      await session.watch(
        `${container}.restartCount} ${container}.lastState.terminated.exitCode} ${container}.ready}`,
        new RegExp(`^${name} 1 137 true$`, 'm'),
      );
    },
  );

  it("serves the log from the service's own file", async () => {
    expect(await session.kubectl('logs', 'controller-manager-1')).toContain('controllers started');
    expect(await session.kubectl('logs', 'nats')).toContain('nats-server started');
  });
});

it('an ephemeral cluster has no pods and no node role [long]', async () => {
  const session = new Session();
  try {
    await session.orrery('up', '--ephemeral', '--detach', `--owner=${process.pid}`);
    // Longer than the launcher takes to create them.
    expect(await session.kubectl('get', 'pods', '--watch', '--request-timeout=2s', '-oname')).not.toContain('pod/');
    expect(await session.kubectl('get', 'nodes')).toMatch(/node-1 +Ready +<none>/);
  } finally {
    await session.user.leave();
  }
});
