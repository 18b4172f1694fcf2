import { join } from 'node:path';
import { repository } from '../../support/orrery-command.ts';
import { retried } from '../../support/test-machine.ts';

/** A container engine, and how its user comes to have it. */
export interface Engine {
  readonly name: string;
  /** Root's commands on the laptop. They give the user a `docker` command in `~/bin`. */
  readonly setUp: string;
  /** The user's own commands after that. */
  readonly userSetUp?: string;
  /** The user works with sudo. */
  readonly isRoot?: boolean;
  /** What `orrery doctor` says of it. */
  readonly described?: RegExp;
  /** Why it cannot run a cluster. */
  readonly refusal?: RegExp;
}

const newerDocker = join(repository, 'node_modules/.cache/orrery/newer-docker');

/** Containers would otherwise get a public DNS server. */
const dockerd = (command: string, settings: object) => `echo '${JSON.stringify(settings)}' > ~/daemon.json
  ${command} --config-file ~/daemon.json --data-root ~/docker --pidfile ~/docker.pid --dns 192.0.2.1 \\
    -H unix://$HOME/docker.sock > ~/docker.log 2>&1 < /dev/null &
  (${retried('~/bin/docker version > /dev/null 2>&1')}) || { tail ~/docker.log >&2; exit 1; }`;

/** As the package podman-docker has it. */
const podman = `printf '%s\\n' '#!/bin/sh' 'echo "Emulate Docker CLI using podman. Create /etc/containers/nodocker to quiet msg." >&2' \\
    'PATH=/usr/sbin:/usr/bin exec podman "$@"' > ~/bin/docker
  chmod 755 ~/bin/docker
  mount -t tmpfs tmpfs /etc/containers/; mount -t tmpfs tmpfs /dev/shm
  echo '{ "default": [{ "type": "insecureAcceptAnything" }] }' > /etc/containers/policy.json`;

/** Podman's defaults may be above what this host grants root. */
const podmanSettings = `printf '%s\\n' '[containers]' "default_ulimits = ['nofile=$(ulimit -Hn):$(ulimit -Hn)', 'nproc=4096:4096']" \\
    '[engine]' 'runtime = "runc"' > /etc/containers/containers.conf`;

const subordinateIds = `echo nobody:100000:65536 > ~/ids; for file in /etc/subuid /etc/subgid; do mount --bind ~/ids $file; done`;

export const engines: readonly Engine[] = [
  {
    name: "Debian 12's Docker",
    setUp: `ln -s /usr/bin/docker ~/bin; ${dockerd('dockerd --group nogroup', {})}`,
    described: /engine: Docker 20\.10/,
  },
  {
    name: 'a newer Docker on the containerd store',
    setUp: `ln -s ${newerDocker}/usr/bin/docker ~/bin; mkdir ~/.docker; chown nobody ~/.docker
      ln -s ${newerDocker}/usr/libexec/docker/cli-plugins ~/.docker; PATH=${newerDocker}/usr/sbin:${newerDocker}/usr/bin:$PATH
      ${dockerd('dockerd --group nogroup', { features: { 'containerd-snapshotter': true } })}
      docker info | grep -q io.containerd.snapshotter`,
    described: /engine: Docker (2[6-9]|[3-9]\d)\./,
  },
  {
    name: 'Podman as root',
    setUp: `${podman}; ${podmanSettings}
      mkdir ~/containers; mkdir -p /var/lib/containers /var/lib/cni; mount --bind ~/containers /var/lib/containers; mount -t tmpfs tmpfs /var/lib/cni`,
    isRoot: true,
    described: /engine: Podman \d/,
  },
  {
    name: 'rootless Docker without cgroups',
    setUp: `ln -s /usr/bin/docker ~/bin; ${subordinateIds}`,
    userSetUp: `PATH=/usr/sbin:/usr/bin
      ${dockerd('rootlesskit --copy-up=/etc --copy-up=/run /usr/sbin/dockerd --rootless --iptables=false --ip-forward=false --bridge=none', {})}`,
    refusal: /Docker engine runs without root and has no cgroups.*orrery up --containers runc/,
  },
  {
    name: 'rootless Podman',
    setUp: `${podman}; ${subordinateIds}`,
    refusal: /Podman runs without root and has no cgroups.*podman machine set --rootful/,
  },
];
