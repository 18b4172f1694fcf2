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
import { components, imageOf } from '../../tools/deploy/components.ts';
import { eventually, TestMachine } from '../support/test-machine.ts';
import { DeployedCluster, pagesOfNewPod } from './deployed-cluster.ts';

jest.setTimeout(600_000);

interface ComposeService {
  image: string;
  command: string[];
  hostname: string;
  networks: { default: { aliases: string[] } };
  volumes: string[];
  entrypoint?: string[];
  user?: string;
  privileged?: boolean;
  read_only: boolean;
  cap_add?: string[];
  cap_drop?: string[];
  restart: string;
}

/** Docker 20.10 asks for every capability for a privileged container, and fails on a machine that is itself a sandbox without this one. */
const lacksSysResource = !(
  (BigInt(`0x${/CapBnd:\s*(\w+)/.exec(readFileSync('/proc/self/status', 'utf8'))?.[1]}`) >> 24n) &
  1n
);

/** A service of the Compose file in `folder`. testcontainers has no methods for mount propagation and restarts. */
class ComposedContainer extends GenericContainer {
  constructor(service: ComposeService, folder: string, network: StartedNetwork) {
    super(service.image);
    this.withCommand(service.command).withHostname(service.hostname).withTmpFs({ '/tmp': '' });
    this.withNetwork(network).withNetworkAliases(...service.networks.default.aliases);
    Object.assign(this.createOpts, { Entrypoint: service.entrypoint, User: service.user });
    Object.assign(this.hostConfig, {
      Binds: service.volumes.map((volume) => volume.replace(/^\./, folder)),
      Privileged: service.privileged,
      ReadonlyRootfs: service.read_only,
      CapAdd: service.cap_add,
      CapDrop: service.cap_drop,
      RestartPolicy: { Name: service.restart },
    });
    if (service.privileged && lacksSysResource) this.withRightsOfThisMachine(service);
  }

  /** What `privileged` gives, one by one, less the capability that the machine lacks. */
  private withRightsOfThisMachine({ entrypoint }: ComposeService): void {
    Object.assign(this.hostConfig, {
      Privileged: false,
      CapAdd: ['ALL'],
      CapDrop: ['SYS_RESOURCE'],
      SecurityOpt: ['seccomp=unconfined', 'apparmor=unconfined'],
      MaskedPaths: [],
      ReadonlyPaths: [],
      DeviceCgroupRules: ['a *:* rwm'],
    });
    const writable =
      'for path in /sys /sys/fs/cgroup /sys/fs/cgroup/*/; do mount -o remount,bind,rw $path; done; exec "$@"';
    if (entrypoint) this.withEntrypoint(['sh', '-c', writable, 'sh', ...entrypoint]);
  }
}

describe('each service in a container of its own [needs dockerd]', () => {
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

  beforeAll(async () => {
    machine = new TestMachine();
    cluster = new DeployedCluster(machine);
    await machine.start();
    await cluster.prepare('--topology=ha', '--containers=runc');
    await startDaemon();
    await cluster.buildImages(`--dockerfiles=${dirname(machine.data)}/dockerfiles`);
    await docker('load', '--input', cluster.images);
    network = await new Network().start();
    const { services } = parse(readFileSync(join(cluster.folder, 'compose.yaml'), 'utf8'));
    for (const [name, service] of Object.entries<ComposeService>(services))
      containers.set(name, await new ComposedContainer(service, cluster.folder, network).start());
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
    const first = ['nats-cluster-1', 'storage-1', 'apiserver-1', 'controller-manager-1', 'scheduler-1'];
    await docker('kill', ...first.map((name) => containers.get(name)?.getId() ?? ''));
    cluster.address = addressOf('apiserver-2');
    expect(await cluster.scaleExample(4)).toBe(4);
  });

  const others = components.filter(
    ({ haReplicas, containers }) => haReplicas === undefined && containers !== 'simulated',
  );
  const needed = ['storage-2', ...others.map(({ name }) => `${name}-1`)];
  it.each(needed)('heals when %s, which has no stand-in, is killed and started again', async (name) => {
    await docker('restart', '--time=0', containers.get(name)?.getId() ?? name);
    expect(await cluster.exerciseEveryService()).toEqual(pagesOfNewPod);
  });

  it('has Dockerfiles that give the same files and settings', async () => {
    const folder = `${dirname(machine.data)}/dockerfiles`;
    await docker('build', `--file=${folder}/node-host.Dockerfile`, '--tag=built', folder);
    const settings =
      '--format={{json .Config.Env}} {{json .Config.Entrypoint}} {{.Config.User}} {{json .Config.Labels}}';
    const files =
      "find /bin/ /lib /usr /opt /etc/passwd -type f | sort | xargs sha256sum; stat -c '%n %a' /tmp /var/lib/orrery /bin/*";
    const contentOf = async (image: string) => [
      await docker('inspect', settings, image),
      await docker('run', '--rm', '--network=none', '--entrypoint=sh', image, '-ec', files),
    ];
    expect(await contentOf('built')).toEqual(await contentOf(imageOf('node-host')));
  });
});
