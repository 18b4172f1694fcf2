import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from '@jest/globals';
import { getContainerRuntimeClient, Network, type StartedTestContainer } from 'testcontainers';
import { parse } from 'yaml';
import { retried, type TestMachine } from '../support/test-machine.ts';
import { ComposedContainer, type ComposeService } from './composed-container.ts';
import type { DeployedCluster } from './deployed-cluster.ts';

/** A Docker daemon of the test's own, in its network namespace, with all files in its directory. */
export class DockerHost {
  /** By the name of their service in the Compose file. */
  readonly containers = new Map<string, StartedTestContainer>();
  private networkName = '';

  constructor(private readonly machine: TestMachine) {}

  docker(...args: string[]): Promise<string> {
    return this.machine.shell('docker -H "unix://$HOME/docker.sock" "$@"', ...args);
  }

  addressOf(name: string): string {
    return this.containers.get(name)?.getIpAddress(this.networkName) ?? '';
  }

  async start(): Promise<void> {
    const { machine } = this;
    await machine.shell(`cd; mount -t tmpfs tmpfs /run; echo "{\\"deprecated-key-path\\": \\"$HOME/key.json\\"}" > daemon.json
      dockerd -H "unix://$HOME/docker.sock" --config-file daemon.json --data-root "$HOME/docker" --pidfile "$HOME/docker.pid" > docker.log 2>&1 &
      ${retried('docker -H "unix://$HOME/docker.sock" version')}`);
    process.env.DOCKER_HOST = `unix://${dirname(machine.data)}/docker.sock`;
    // Both would pull an image from outside.
    process.env.TESTCONTAINERS_RYUK_DISABLED = 'true';
    process.env.TESTCONTAINERS_HOST_OVERRIDE = '127.0.0.1';
    expect((await (await getContainerRuntimeClient()).container.dockerode.info()).DockerRootDir).toContain(
      dirname(machine.data),
    );
  }

  /** Loads the cluster's images and starts each service of its Compose file with testcontainers. */
  async run(cluster: DeployedCluster): Promise<void> {
    await this.docker('load', '--input', cluster.images);
    const network = await new Network().start();
    this.networkName = network.getName();
    const { services } = parse(readFileSync(join(cluster.folder, 'compose.yaml'), 'utf8'));
    for (const [name, service] of Object.entries<ComposeService>(services))
      this.containers.set(name, await new ComposedContainer(service, cluster.folder, network).start());
  }

  async stop(): Promise<void> {
    await Promise.allSettled([...this.containers.values()].map((container) => container.stop()));
    const stopDaemon = 'pid=$(cat "$HOME/docker.pid") && kill $pid && timeout 60 tail --pid=$pid -f /dev/null';
    await this.machine.run(['sh', '-c', stopDaemon]);
  }
}
