import { containerPrivileges } from '@orrery/cluster/basics';
import { run, succeeded } from '../support/orrery-command.ts';
import { importArguments } from './driver-image.ts';
import { EngineHost, engineAddress } from './engine-host.ts';
import { EngineUser } from './engine-user.ts';

/** For `--driver-image`, after `loadDriverImage`. */
export const driverImage = 'orrery-driver:test';
/** Of the user's host, on the cable to the engine. */
export const userAddress = '192.0.2.2';

/** The flags of `docker run` for a container of the driver's image, without the optional capabilities. */
export const privilegeFlags = [
  '--cgroupns=private',
  ...containerPrivileges.capabilities.map((name) => `--cap-add=${name}`),
  ...containerPrivileges.securityOptions.map((option) => `--security-opt=${option}`),
  ...containerPrivileges.deviceCgroupRules.map((rule) => `--device-cgroup-rule=${rule}`),
];

/**
 * A Docker engine of the test's own and its user, as with Docker Desktop: on two hosts that cannot see each other's home directories or processes.
 * The user reaches the engine's API and its published ports at `engineAddress`, and has no route to containers.
 */
export class DockerEngine {
  readonly host = new EngineHost();
  readonly user = new EngineUser();

  /** `binaries` are for the user's `PATH`, as in `EngineUser.install`. */
  async start(...binaries: string[]): Promise<void> {
    const { host, user } = this;
    await Promise.all([host.start(), user.start()]);
    const cable = ['link', 'add', 'eth0', 'netns', user.networkNamespace, 'type', 'veth'];
    succeeded(await run('ip', [...cable, 'peer', 'eth0', 'netns', host.networkNamespace]));
    const setUp = 'ip address add "$1/30" dev eth0; ip link set eth0 up; mount -t tmpfs -o ro tmpfs "$2"';
    await Promise.all([host.shell(setUp, engineAddress, user.folder), user.asRoot(setUp, userAddress, host.folder)]);
    await user.hideNodeBinaries();
    user.install(...binaries);
  }

  /** The output of a `docker` command of the user, which must succeed. */
  async docker(...args: string[]): Promise<string> {
    return succeeded(await this.user.run(['docker', ...args])).trim();
  }

  /** Gives the engine `driverImage`, without a build. */
  async loadDriverImage(): Promise<void> {
    await this.host.shell('docker import "$@"', ...(await importArguments()), driverImage);
  }

  /** Containers stop, and only those with a restart policy start again. */
  async restart(): Promise<void> {
    await this.host.stopDaemon();
    await this.host.startDaemon();
  }

  /** Kills every process of both hosts, and removes their files. */
  async remove(): Promise<void> {
    await Promise.all([this.user.remove(), this.host.remove()]);
  }
}
