import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import {
  GenericContainer,
  getContainerRuntimeClient,
  Network,
  type StartedNetwork,
  type StartedTestContainer,
} from 'testcontainers';
import { parse } from 'yaml';
import { eventually, TestMachine } from '../network/test-machine.ts';
import { DeployedCluster } from './deployed-cluster.ts';

jest.setTimeout(600_000);

interface ComposeService {
  image: string;
  command: string[];
  hostname: string;
  networks: { default: { aliases: string[] } };
  volumes: string[];
}

const hasDocker = spawnSync('dockerd', ['--version']).status === 0;

(hasDocker ? describe : describe.skip)("each service in a container of its own (needs Debian's docker.io)", () => {
  let machine: TestMachine;
  let cluster: DeployedCluster;
  let network: StartedNetwork;
  const containers = new Map<string, StartedTestContainer>();
  const addressOf = (name: string) => containers.get(name)?.getIpAddress(network.getName()) ?? '';
  const docker = (...args: string[]) => machine.shell('docker -H "unix://$HOME/docker.sock" "$@"', ...args);

  /** A daemon of the test's own, in its network, with all files in its folder. */
  async function startDaemon(): Promise<void> {
    await machine.shell(`cd; mount -t tmpfs tmpfs /run; echo "{\\"deprecated-key-path\\": \\"$HOME/key.json\\"}" > daemon.json
      dockerd -H "unix://$HOME/docker.sock" --config-file daemon.json --data-root "$HOME/docker" --pidfile "$HOME/docker.pid" > docker.log 2>&1 &
      ${eventually('docker -H "unix://$HOME/docker.sock" version')}`);
    process.env.DOCKER_HOST = `unix://${dirname(machine.data)}/docker.sock`;
    // Both would pull an image from outside.
    process.env.TESTCONTAINERS_RYUK_DISABLED = 'true';
    process.env.TESTCONTAINERS_HOST_OVERRIDE = '127.0.0.1';
    expect((await (await getContainerRuntimeClient()).container.dockerode.info()).DockerRootDir).toContain(
      dirname(machine.data),
    );
  }

  function start({ image, command, hostname, networks, volumes }: ComposeService): Promise<StartedTestContainer> {
    const mounts = volumes.map((volume) => {
      const [source = '', target = ''] = volume.split(':');
      return { source: source.startsWith('.') ? join(cluster.folder, source) : source, target };
    });
    return new GenericContainer(image)
      .withCommand(command)
      .withHostname(hostname)
      .withNetwork(network)
      .withNetworkAliases(...networks.default.aliases)
      .withBindMounts(mounts)
      .withDroppedCapabilities('ALL')
      .start();
  }

  beforeAll(async () => {
    machine = new TestMachine();
    cluster = new DeployedCluster(machine);
    await machine.start();
    await startDaemon();
    await cluster.prepare('--topology=ha');
    await docker('load', '--input', cluster.images);
    network = await new Network().start();
    const { services } = parse(readFileSync(join(cluster.folder, 'compose.yaml'), 'utf8'));
    for (const [name, service] of Object.entries<ComposeService>(services)) containers.set(name, await start(service));
  });

  afterAll(async () => {
    await Promise.allSettled([...containers.values()].map((container) => container.stop()));
    const stopDaemon = 'pid=$(cat "$HOME/docker.pid") && kill $pid && timeout 60 tail --pid=$pid -f /dev/null';
    await machine.run(['sh', '-c', stopDaemon]);
    await machine.remove();
  });

  it('runs the example', async () => {
    cluster.address = addressOf('apiserver-1');
    await cluster.applyExample();
    expect(await cluster.scaleExample(3)).toBe(3);
    expect(await cluster.kubectl('exec', 'deployment/hello', '--', 'hostname')).toMatch(/^hello-/);
  });

  it('goes on without the first replica of each service of the control plane', async () => {
    const first = ['storage-1', 'apiserver-1', 'controller-manager-1', 'scheduler-1'];
    await docker('kill', ...first.map((name) => containers.get(name)?.getId() ?? ''));
    cluster.address = addressOf('apiserver-2');
    expect(await cluster.scaleExample(4)).toBe(4);
  });

  const single = ['nats-1', 'storage-2', 'kubelet-node-1', 'container-runtime-node-1'];
  it.each(single)('heals when %s, which it cannot do without, is killed and started again', async (name) => {
    await containers.get(name)?.restart({ timeout: 0 });
    const replicas = 5 + single.indexOf(name);
    expect(await cluster.scaleExample(replicas)).toBe(replicas);
  });
});
