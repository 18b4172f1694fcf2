import { uptime } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '../../support/eventually.ts';
import { succeeded } from '../../support/orrery-command.ts';
import type { Host } from '../harness/host.ts';
import { HostCluster, type Role } from '../harness/host-cluster.ts';
import type { HostNetwork } from '../harness/host-network.ts';
import type { Outage } from '../load/attempts.ts';
import { type ClientKind, Load } from '../load/load.ts';
import { usageOf } from '../soak/usage.ts';
import { bootHosts, buildCluster, timed } from './five-hosts.ts';
import type { Round, Step } from './plan.ts';
import { Shop } from './shop.ts';

export interface StepResult extends Step {
  readonly delayMs: number;
  /** From the fault until the host is back, of the clients on other hosts. */
  readonly outages: ReadonlyMap<ClientKind, Outage>;
}

export interface CampaignResult {
  /** Of the largest host of each role, without pods and requests. */
  readonly idleMegabytes: Record<Role, number>;
  readonly steps: readonly StepResult[];
  readonly acknowledged: { readonly writes: number; readonly events: number };
}

const idleMs = 20_000;

/** Faults of whole hosts under load. It throws if one does not strike, the cluster does not recover, or something acknowledged is lost. */
export class Campaign {
  private readonly cluster: HostCluster;
  private readonly load: Load;
  private readonly shop: Shop;
  private readonly log: (line: string) => void;

  constructor(network: HostNetwork, log: (line: string) => void) {
    this.cluster = new HostCluster(network);
    this.load = new Load(this.cluster);
    this.shop = new Shop(this.cluster);
    this.log = timed(log);
  }

  /** Removes the hosts afterwards. */
  async run(rounds: readonly Round[]): Promise<CampaignResult> {
    try {
      await bootHosts(this.cluster);
      await buildCluster(this.cluster, this.log, this.load.prepare());
      const idleMegabytes = await this.measureIdleMemory();
      await this.startLoad();
      const steps: StepResult[] = [];
      for (const { delayMs, steps: planned } of rounds) {
        if (delayMs > 0) await this.delay(delayMs);
        for (const step of planned) steps.push({ ...step, delayMs, outages: await this.take(step) });
        await this.load.verifyStream();
        this.log('the stream has every acknowledged event');
      }
      return { idleMegabytes, steps, acknowledged: await this.load.verify() };
    } finally {
      await this.cluster.remove();
    }
  }

  private async measureIdleMemory(): Promise<Record<Role, number>> {
    await sleep(idleMs);
    const largest = { server: 0, worker: 0 };
    for (const host of this.cluster.members) {
      const [role, { memoryMB }] = [this.cluster.roleOf(host), await usageOf(host)];
      largest[role] = Math.max(largest[role], memoryMB);
      this.log(`${host.name} idles in ${memoryMB} MB`);
    }
    return largest;
  }

  private async startLoad(): Promise<void> {
    await this.load.startWritesAndEvents();
    await this.load.startPodClients();
    await this.shop.deploy();
    await this.load.startIngressClient(await this.shop.addressOf('ingress'));
    await this.load.untilSteady();
    this.log('the shop runs, and all clients succeed');
  }

  private async delay(delayMs: number): Promise<void> {
    const { network } = this.cluster;
    await network.delay(delayMs);
    const pings = await network.host(1).shell(`busybox ping -c 3 ${network.host(2).address}`);
    const roundTripMs = Number(/max = ([\d.]+)/.exec(pings)?.[1]);
    if (!(roundTripMs >= 2 * delayMs)) throw new Error(`the delay did not strike: ${pings}`);
    this.log(`a round trip between hosts now takes ${roundTripMs} ms`);
    await this.load.untilSteady();
  }

  private async take({ host: number, fault }: Step): Promise<StepResult['outages']> {
    const host = this.cluster.network.host(number);
    const log = (line: string) => this.log(`${host.name} ${fault}: ${line}`);
    const from = uptime();
    log('begins');
    await this.strike(host, fault);
    // A reboot is the short absence: the host returns while the others still fail over.
    if (fault !== 'reboot') {
      await this.untilControllersWork(host);
      await this.load.untilSteady(host);
      log('the others work without it');
    }
    await this.bringBack(host, fault);
    log('is back');
    await this.cluster.untilHealthy();
    await Promise.all([this.shop.untilServing(), this.load.untilSteady()]);
    const outages = this.load.outages(from, host);
    const stops = [...outages].map(
      ([kind, it]) => `${kind} ${it.stopSeconds.toFixed(1)} s (${it.failures}/${it.requests} failed)`,
    );
    log(`longest stops: ${stops.join(', ')}`);
    const { writes, events } = await this.load.verify();
    log(`none of ${writes} writes and ${events} events is lost`);
    return outages;
  }

  private async strike(host: Host, fault: Step['fault']): Promise<void> {
    const ping = () => this.cluster.client.run(['busybox', 'ping', '-c1', '-W1', host.address]);
    succeeded(await ping());
    if (fault === 'reboot') await host.shell('orrery down; sync -f .');
    await (fault === 'partition' ? host.partition() : host.cutPower());
    if ((await ping()).exitCode === 0) throw new Error(`${fault} did not strike: ${host.name} still responds`);
  }

  private async bringBack(host: Host, fault: Step['fault']): Promise<void> {
    if (fault === 'partition') return host.heal();
    if (fault !== 'replace') return host.boot().then(() => this.cluster.restart(host));
    const role = this.cluster.roleOf(host);
    await this.cluster.removeHost(host);
    await host.replace();
    await host.shell('[ ! -e .orrery ]');
    await this.cluster.join(host, role);
    await this.shop.repairAfterReplacing(host);
  }

  /** A Job needs a leading controller manager and scheduler, and the kubelet of a worker that has found a live API server. */
  private async untilControllersWork(absent: Host): Promise<void> {
    const { client, members } = this.cluster;
    const worker = members.find((host) => host !== absent && this.cluster.roleOf(host) === 'worker');
    const name = `canary-${Math.round(uptime())}`;
    const containers = [{ name: 'main', image: 'orrery.local/hello:1', command: ['true'] }];
    const spec = { containers, restartPolicy: 'Never', nodeSelector: { 'kubernetes.io/hostname': worker?.nodeName } };
    await eventually(`a Job completes without ${absent.name}`, async () => {
      await client.apply({
        apiVersion: 'batch/v1',
        kind: 'Job',
        metadata: { name },
        spec: { ttlSecondsAfterFinished: 60, template: { spec } },
      });
      await client.kubectl('wait', '--for=condition=Complete', `job/${name}`, '--timeout=20s');
      return true;
    });
  }
}
