import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { goProgram } from '../../support/go-program.ts';
import { kubectlPath } from '../../support/kubectl-versions.ts';
import { repository } from '../../support/orrery-command.ts';
import { TestMachine } from '../../support/test-machine.ts';
import { gateway, Host, type Site } from './host.ts';
import { recentNatsServer } from './nats-server.ts';

/** Addresses of the hosts' network that no host has. */
export const loadBalancerCidr = '198.18.0.128/26';

/** Hosts on a private bridge without a way out. `host-N` has the address 198.18.0.N. */
export class HostNetwork {
  readonly hosts: readonly Host[];
  /** On the same bridge, and no part of the cluster. */
  readonly client: Host;
  private readonly site: Site;
  private delayLine: ChildProcess | undefined;

  constructor(count: number) {
    const networkSwitch = new TestMachine();
    this.site = { networkSwitch, home: join(networkSwitch.folder, 'home'), bin: join(networkSwitch.folder, 'bin') };
    this.hosts = Array.from({ length: count }, (_, index) => new Host(index + 1, this.site));
    this.client = new Host(100, this.site);
  }

  /** Has the bridge `lan`. */
  get networkSwitch(): TestMachine {
    return this.site.networkSwitch;
  }

  /** Counts from 1. */
  host(number: number): Host {
    const host = this.hosts[number - 1];
    if (host === undefined) throw new Error(`there is no host ${number}`);
    return host;
  }

  /** Boots empty hosts, which have this binary as `orrery`. */
  async start(orrery = join(repository, 'apps/orrery/bin/orrery.js')): Promise<void> {
    const { networkSwitch, home, bin } = this.site;
    for (const directory of [home, bin]) mkdirSync(directory);
    const nats = join(await recentNatsServer(), 'nats-server');
    const binaries = { orrery, node: process.execPath, kubectl: kubectlPath(), 'nats-server': nats };
    for (const [name, path] of Object.entries(binaries)) symlinkSync(path, join(bin, name));
    await networkSwitch.start();
    await networkSwitch.shell(`iptables -P FORWARD ACCEPT; ip6tables -P FORWARD ACCEPT
      ip link add lan up address 02:00:00:00:00:fe type bridge; ip address add ${gateway}/24 dev lan`);
    await Promise.all([...this.hosts, this.client].map((host) => host.start()));
  }

  /** From now on a frame takes this long from one host to another, in each direction, and half as long to the client. */
  async delay(delayMs: number): Promise<void> {
    if (this.delayLine !== undefined) throw new Error('the network already has a delay');
    const { networkSwitch } = this.site;
    const directory = join(repository, 'test/hosts/harness/delay-line');
    const binary = await goProgram(directory, 'build', join(directory, 'main.go'));
    const taps = this.hosts.flatMap(({ name }) => [`${name}-near`, `${name}-far`]);
    const [program = '', ...args] = networkSwitch.inside([binary, `${delayMs / 2}ms`, ...taps]);
    const delayLine = spawn(program, args, { stdio: ['pipe', 'pipe', 'inherit'] });
    this.delayLine = delayLine;
    await once(delayLine.stdout, 'readable');
    for (const host of this.hosts) {
      await networkSwitch.shell(
        'ip link add $1-cable up type bridge; ip link set $1-near up master $1-cable; ip link set $1-far up master lan',
        host.name,
      );
      await host.moveTo(`${host.name}-cable`);
    }
  }

  async remove(): Promise<void> {
    this.delayLine?.stdin?.end();
    await Promise.all([...this.hosts, this.client].map((host) => host.remove()));
    await this.site.networkSwitch.remove();
  }
}
