import { rm } from 'node:fs/promises';
import { retried, TestMachine } from '../support/test-machine.ts';

/** Of the engine's host, on the cable to its user. */
export const engineAddress = '192.0.2.1';
export const enginePort = 2375;

/** Containers would otherwise get a public DNS server. */
const daemon = `dockerd --config-file ~/daemon.json --data-root ~/docker --pidfile ~/docker.pid --dns ${engineAddress} \
  -H unix:///run/docker.sock -H tcp://0.0.0.0:${enginePort} --tls=false`;

/** What Docker Desktop's virtual machine is to its user: dockerd with its own network, mounts, cgroups and processes. Commands run as root. */
export class EngineHost extends TestMachine {
  protected override readonly namespaces = ['--net', '--mount', '--cgroup', '--pid'];

  override async start(): Promise<void> {
    const first = `mount -t proc proc /proc; mount -t tmpfs tmpfs /run; cd "$1"
      echo nameserver 127.0.0.1 > resolv.conf; mount --bind resolv.conf /etc/resolv.conf
      echo "{\\"deprecated-key-path\\": \\"$1/key.json\\"}" > daemon.json`;
    // The shell stays as process 1, to reap orphans. All other processes end with it.
    await this.createNamespaces({ first, last: ':', args: [this.folder] });
    await this.startDaemon();
  }

  async startDaemon(): Promise<void> {
    await this.shell(`${daemon} >> ~/docker.log 2>&1 < /dev/null &
      (${retried('docker version > /dev/null 2>&1')}) || { tail ~/docker.log; exit 1; }`);
  }

  /** A second engine. Resolves with its `DOCKER_HOST`. */
  async startOtherDaemon(): Promise<string> {
    const address = `tcp://${engineAddress}:${enginePort + 1}`;
    await this.shell(`ip link add other0 up type bridge; ip address add 198.51.100.1/24 dev other0
      dockerd --config-file ~/daemon.json --data-root ~/other --exec-root /run/other --pidfile ~/other.pid \
      --bridge other0 --iptables=false -H ${address} --tls=false >> ~/other.log 2>&1 < /dev/null &
      (${retried(`docker -H ${address} version > /dev/null 2>&1`)}) || { tail ~/other.log; exit 1; }`);
    return address;
  }

  /** As `systemctl stop docker`: containers get SIGTERM. */
  async stopDaemon(): Promise<void> {
    await this.shell('pid=$(cat ~/docker.pid); kill $pid; timeout 100 tail --pid=$pid -s 0.1 -f /dev/null');
  }

  override async remove(): Promise<void> {
    await this.removeNamespaces();
    await rm(this.folder, { recursive: true, force: true });
  }
}
