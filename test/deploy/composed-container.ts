import { readFileSync } from 'node:fs';
import { GenericContainer, type StartedNetwork } from 'testcontainers';

export interface ComposeService {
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
  ports?: string[];
  labels: Record<string, string>;
}

/** Docker 20.10 asks for every capability for a privileged container, and fails on a machine that is itself a sandbox without this one. */
const lacksSysResource = !(
  (BigInt(`0x${/CapBnd:\s*(\w+)/.exec(readFileSync('/proc/self/status', 'utf8'))?.[1]}`) >> 24n) &
  1n
);

/** A service of the Compose file in `folder`. testcontainers has no methods for mount propagation and restarts. */
export class ComposedContainer extends GenericContainer {
  constructor(service: ComposeService, folder: string, network: StartedNetwork) {
    super(service.image);
    this.withCommand(service.command).withHostname(service.hostname).withTmpFs({ '/tmp': '' });
    this.withLabels(service.labels)
      .withNetwork(network)
      .withNetworkAliases(...service.networks.default.aliases);
    const published = (service.ports ?? []).map((port) => port.split(':'));
    const bindings = published.map(([HostIp, HostPort, port]) => [`${port}/tcp`, [{ HostIp, HostPort }]]);
    const ExposedPorts = Object.fromEntries(bindings.map(([port]) => [port, {}]));
    Object.assign(this.createOpts, { Entrypoint: service.entrypoint, User: service.user, ExposedPorts });
    Object.assign(this.hostConfig, {
      Binds: service.volumes.map((volume) => volume.replace(/^\./, folder)),
      PortBindings: Object.fromEntries(bindings),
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
