/** @needs nats-server, kubectl, ps */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { UnitStatus } from '@orrery/cluster';
import { eventually } from '../support/eventually.ts';
import { CommandLineCluster, run, succeeded } from '../support/orrery-command.ts';

const unused = 'scheduler,ingress-controller,recorder,dashboard';

describe('orrery up --processes --node-processes shared [ordered]', () => {
  const cluster = new CommandLineCluster();
  const orrery = async (...args: string[]) => succeeded(await cluster.orrery(...args));
  const kubectl = async (...args: string[]) => succeeded(await cluster.kubectl('kubectl', ...args));
  const units = async (): Promise<UnitStatus[]> => JSON.parse((await cluster.orrery('status', '--json')).stdout);
  const ofNodes = async () => (await units()).filter(({ instance }) => instance.includes('-node-'));
  const commandLines = async () => succeeded(await run('ps', ['-eo', 'args']));

  async function healthyAfter(isDone: (instances: UnitStatus[]) => boolean): Promise<UnitStatus[]> {
    let instances: UnitStatus[] = [];
    await eventually('the services of the nodes are healthy', async () => {
      instances = await ofNodes();
      return instances.every(({ healthy }) => healthy) && isDone(instances);
    });
    return instances;
  }

  async function runsPod(name: string): Promise<void> {
    const spec = { nodeName: 'node-2', automountServiceAccountToken: false };
    await kubectl('run', name, '--image=web', `--overrides=${JSON.stringify({ spec })}`);
    await kubectl('wait', '--for=condition=Ready', `pod/${name}`);
    expect(await kubectl('exec', name, '--', 'echo', name)).toBe(`${name}\n`);
  }

  let processId = 0;
  beforeAll(async () => {
    await cluster.up(
      '--containers=simulated',
      '--nodes=2',
      '--processes',
      '--node-processes=shared',
      '--cloud-provider=none',
      '--without',
      unused,
    );
    await eventually('pods are admitted', async () => Boolean(await kubectl('get', 'serviceaccount', 'default')));
  });
  afterAll(() => cluster.remove());

  it('lists the instances of all nodes in one process that nothing else uses', async () => {
    const all = await units();
    processId = all.find(({ instance }) => instance === 'kubelet-node-1')?.processId ?? 0;
    const services = ['container-runtime', 'kubelet', 'volume-provisioner', 'log-collector'];
    expect(all.filter((unit) => unit.processId === processId).map(({ instance }) => instance)).toEqual(
      ['node-1', 'node-2'].flatMap((node) => services.map((service) => `${service}-${node}`)),
    );
    await runsPod('first');
  });

  it('kills, stops and starts single instances, and keeps their logs apart', async () => {
    await orrery('kill', 'kubelet-node-2');
    await orrery('chaos', 'inject', 'kill', 'instance=container-runtime-node-2');
    await orrery('stop', 'log-collector-node-1');
    expect((await ofNodes()).filter(({ state }) => state === 'stopped')).toMatchObject([
      { instance: 'log-collector-node-1' },
    ]);
    await orrery('start', 'log-collector-node-1');

    const instances = await healthyAfter((all) => all.filter(({ restarts }) => restarts).length >= 3);
    expect(instances.filter(({ restarts }) => restarts)).toMatchObject([
      { instance: 'log-collector-node-1', restarts: 1, lastExitCode: 0, processId },
      { instance: 'container-runtime-node-2', restarts: 1, lastExitCode: 137, processId },
      { instance: 'kubelet-node-2', restarts: 1, lastExitCode: 137, processId },
    ]);
    expect((await orrery('logs', 'kubelet-node-2')).match(/service \w+/g)).toEqual(Array(2).fill('service started'));
    await runsPod('second');
  });

  it('reports why an instance does not start, and starts it once it can [long]', async () => {
    const file = join(cluster.data, 'run/log-collector-node-2.json');
    const good = readFileSync(file);
    await orrery('stop', 'log-collector-node-2');
    writeFileSync(file, '{');
    const { stderr } = await cluster.orrery('start', 'log-collector-node-2');
    expect(stderr).toMatch(/log-collector-node-2 did not start: .*JSON/);
    writeFileSync(file, good);
    await healthyAfter((all) => all.every((unit) => unit.processId === processId));
  });

  it('is replaced by an upgrade [long]', async () => {
    await orrery('upgrade');
    const [first] = await healthyAfter((all) => all.every((unit) => unit.processId !== processId));
    processId = first?.processId ?? 0;
    expect((await commandLines()).split(`run-simulated-nodes ${cluster.data}`)).toHaveLength(2);
  });

  it('starts all instances again when the process is killed [long]', async () => {
    process.kill(processId, 'SIGKILL');
    const instances = await healthyAfter((all) => all.every((unit) => unit.processId !== processId));
    expect(new Set(instances.map((unit) => unit.processId)).size).toBe(1);
    await runsPod('third');
  });

  it('leaves no process after down', async () => {
    await cluster.down();
    expect(await commandLines()).not.toContain(cluster.data);
  });
});
