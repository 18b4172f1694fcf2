import { dirname } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { components, imageOf } from '@orrery/deploy';
import { TestMachine } from '../support/test-machine.ts';
import { DeployedCluster, pagesOfNewPod } from './deployed-cluster.ts';
import { DockerHost } from './docker-host.ts';

jest.setTimeout(600_000);

describe('each service in a container of its own [needs dockerd]', () => {
  let machine: TestMachine;
  let cluster: DeployedCluster;
  let host: DockerHost;

  beforeAll(async () => {
    machine = new TestMachine();
    cluster = new DeployedCluster(machine);
    host = new DockerHost(machine);
    await machine.start();
    await cluster.prepare('--topology=ha', '--containers=runc');
    await host.start();
    await cluster.buildImages(`--dockerfiles=${dirname(machine.data)}/dockerfiles`);
    await host.run(cluster);
  });

  afterAll(async () => {
    await host.stop();
    await machine.remove();
  });

  it('runs the example', async () => {
    cluster.address = host.addressOf('apiserver-1');
    await cluster.applyExample();
    expect(await cluster.scaleExample(3)).toBe(3);
    expect(await cluster.kubectl('exec', 'deployment/hello', '--', 'hostname')).toMatch(/^hello-/);
  });

  it('goes on without the first replica of each service of the control plane', async () => {
    const first = ['nats-cluster-1', 'storage-1', 'apiserver-1', 'controller-manager-1', 'scheduler-1'];
    await host.docker('kill', ...first.map((name) => host.containers.get(name)?.getId() ?? ''));
    cluster.address = host.addressOf('apiserver-2');
    expect(await cluster.scaleExample(4)).toBe(4);
  });

  const others = components.filter(
    ({ haReplicas, containers }) => haReplicas === undefined && containers !== 'simulated',
  );
  const needed = ['storage-2', ...others.map(({ name }) => `${name}-1`)];
  it.each(needed)('heals when %s, which has no stand-in, is killed and started again', async (name) => {
    await host.docker('restart', '--time=0', host.containers.get(name)?.getId() ?? name);
    expect(await cluster.exerciseEveryService()).toEqual(pagesOfNewPod);
  });

  it('has Dockerfiles that give the same files and settings', async () => {
    const folder = `${dirname(machine.data)}/dockerfiles`;
    await host.docker('build', `--file=${folder}/node-host.Dockerfile`, '--tag=built', folder);
    const settings =
      '--format={{json .Config.Env}} {{json .Config.Entrypoint}} {{.Config.User}} {{json .Config.Labels}}';
    const files =
      "find /bin/ /lib /usr /opt /etc/passwd -type f | sort | xargs sha256sum; stat -c '%n %a' /tmp /var/lib/orrery /bin/*";
    const contentOf = async (image: string) => [
      await host.docker('inspect', settings, image),
      await host.docker('run', '--rm', '--network=none', '--entrypoint=sh', image, '-ec', files),
    ];
    expect(await contentOf('built')).toEqual(await contentOf(imageOf('node-host')));
  });
});
