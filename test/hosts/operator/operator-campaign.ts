import { SeededRandom } from '@orrery/runtime';
import { eventually } from '../../support/eventually.ts';
import { bootHosts, timed } from '../campaign/five-hosts.ts';
import type { Host } from '../harness/host.ts';
import { HostCluster } from '../harness/host-cluster.ts';
import { HostNetwork, loadBalancerCidr } from '../harness/host-network.ts';
import { Load } from '../load/load.ts';
import { type Interruption, Operator } from './operator.ts';
import { Specification } from './specification.ts';
import { StoredData } from './stored-data.ts';

export const stepNames = ['join', 'remove', 'reboot', 'backup', 'restore', 'rotate', 'change'] as const;
export type StepName = (typeof stepNames)[number];

/** About as long as each step's command takes, so that most interruptions come in time. */
const usualMs: Record<StepName, number> = {
  join: 4_000,
  remove: 2_000,
  reboot: 2_000,
  backup: 500,
  restore: 500,
  rotate: 8_000,
  change: 8_000,
};

/** Five hosts that keep restarting need most of two cores. */
const loadIntervalMs = 600;

/** Seeded steps of an operator on five hosts, of which three begin as servers and the fourth stays a worker. See the README of the tests on hosts. */
export class OperatorCampaign {
  private readonly cluster = new HostCluster(new HostNetwork(5));
  private readonly load = new Load(this.cluster);
  private readonly data = new StoredData(this.cluster);
  private readonly worker = this.cluster.network.host(4);
  private readonly random: SeededRandom;
  private readonly log: (line: string) => void;
  private readonly operator: Operator;
  private backups = 0;

  constructor(seed: number) {
    this.random = new SeededRandom(`operator/${seed}`);
    this.log = timed((line) => process.stderr.write(`seed ${seed} ${line}\n`));
    this.operator = new Operator(this.cluster, this.log);
  }

  /** Throws at the first loss, unreported split or unhelpful error. A step that is not named is drawn. */
  async run(steps: readonly (StepName | undefined)[]): Promise<StepName[]> {
    const { cluster, load, data, operator } = this;
    const taken: StepName[] = [];
    try {
      const spec = await this.build();
      for (const named of steps) {
        await data.add(this.pick(cluster.servers));
        const step = named ?? this.pick(stepNames.filter((name) => this.isPossible(name)));
        const kind = this.pick([undefined, undefined, 'kill', 'power'] as const);
        const afterMs = this.random.integer(usualMs[step]);
        taken.push(step);
        this.log(`step ${taken.length}: ${step}, with the servers ${cluster.servers.map(({ name }) => name)}`);
        await this[step](kind && { kind, afterMs }, spec);
        await cluster.untilHealthy();
      }
      await load.untilSteady();
      await data.verify();
      const { writes, events } = await load.verify();
      await load.verifyStream();
      await eventually('the servers agree', async () =>
        Boolean(await cluster.server().shell('orrery status --check --all')),
      );
      this.log(
        `kept ${writes} writes and ${events} events; ${operator.interrupted} interruptions, ${operator.adviceFollowed} errors with advice`,
      );
      return taken;
    } finally {
      await cluster.remove();
    }
  }

  private async build(): Promise<Specification> {
    const { cluster, load } = this;
    await bootHosts(cluster);
    const shared = { tlsSans: [cluster.client.address], loadBalancerCidr };
    const spec = new Specification(load.prepare().replace('--service=', ''), shared);
    await cluster.up(`--config=${await spec.writeTo(cluster.network.host(1))}`);
    await load.startWritesAndEvents(loadIntervalMs);
    for (const number of [2, 3]) await cluster.join(cluster.network.host(number), 'server');
    await cluster.join(this.worker, 'worker');
    await this.data.create(this.worker);
    await cluster.untilHealthy();
    return spec;
  }

  private isPossible(step: StepName): boolean {
    const { members, servers } = this.cluster;
    if (step === 'join') return members.length < 5;
    if (step === 'remove') return this.removable().length > 0;
    return step !== 'restore' || servers.length > 2;
  }

  private removable(): Host[] {
    const { members, servers } = this.cluster;
    return members.filter((host) => host !== this.worker && (servers.length > 2 || !servers.includes(host)));
  }

  private async join(interruption?: Interruption): Promise<void> {
    const { cluster } = this;
    const host = this.pick(cluster.network.hosts.filter((one) => !cluster.members.includes(one)));
    const role = cluster.servers.length < 3 ? 'server' : this.pick(['server', 'worker'] as const);
    const invitation = await cluster.invitation(role);
    await this.operator.type(host, [...invitation, `--node-name=${host.nodeName}`], interruption);
    cluster.record(host, { role, restart: role === 'server' ? ['up'] : invitation.slice(0, 2) });
  }

  private async remove(interruption?: Interruption): Promise<void> {
    const { cluster, operator } = this;
    const host = this.pick(this.removable());
    const server = this.pick(cluster.servers.filter((one) => one !== host));
    const outcome = await operator.type(server, ['host', 'remove', host.nodeName], interruption);
    cluster.record(host, undefined);
    await operator.deleteData(host, outcome);
  }

  private async reboot(interruption?: Interruption): Promise<void> {
    const host = this.pick(this.cluster.members);
    if (this.random.integer(2) === 0) await this.operator.type(host, ['down']);
    await host.cutPower();
    await host.boot();
    await this.operator.type(host, this.cluster.startOf(host), interruption);
  }

  private async backup(interruption?: Interruption, _?: Specification, host = this.pick(this.cluster.servers)) {
    const { stdout, stderr } = await this.operator.type(host, ['backup', `backup-${++this.backups}`], interruption);
    const [, name] = /the cluster's keys in (\S+);/.exec(stdout) ?? [];
    if (!name) throw new Error(`the backup lacks keys: ${stderr}`);
    return name;
  }

  /** The manual's example for one host, typed on one of several servers, and undone as the manual says. */
  private async restore(interruption?: Interruption): Promise<void> {
    const { cluster, operator } = this;
    const host = this.pick(cluster.servers);
    const others = cluster.servers.filter((one) => one !== host);
    const backup = await this.backup(undefined, undefined, host);
    const copy = `--data=copy-${this.backups}`;
    await operator.type(host, ['down']);
    // Writes and events that a copy takes are its own, and are never merged.
    const shunning = `OUTPUT -d ${host.address} -p tcp -j REJECT --reject-with tcp-reset`;
    await cluster.client.shell(`iptables -I ${shunning}`);
    await operator.type(host, ['restore', backup, copy], interruption);
    await operator.type(host, ['up', copy, '--reset=service']);

    const witness = this.pick(others);
    await operator.type(witness, ['down']);
    await operator.start(witness);
    const [real, copied] = [await witness.orrery('status', '--check'), await host.orrery('status', copy)];
    if (real.exitCode === 0 || ![real, copied].every(({ stderr }) => stderr.includes('another cluster')))
      throw new Error(`the split is not reported on both sides:\n${real.stderr}\n${copied.stderr}`);

    await operator.type(host, ['down', copy]);
    await operator.start(host);
    await cluster.client.shell(`iptables -D ${shunning}`);
  }

  private async rotate(interruption: Interruption | undefined, spec: Specification): Promise<void> {
    if (spec.hasOldKey) await this.data.rewriteSecrets(this.pick(this.cluster.servers));
    spec.rotate();
    await this.rollOut(interruption, spec);
  }

  private async change(interruption: Interruption | undefined, spec: Specification): Promise<void> {
    spec.hasAdmissionPlugin = !spec.hasAdmissionPlugin;
    await this.rollOut(interruption, spec);
    const service = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'probe' } };
    const text = JSON.stringify({ ...service, spec: { ports: [{ port: 80 }], externalIPs: ['192.0.2.9'] } });
    for (const server of this.cluster.servers) {
      const { stderr } = await server.run(
        ['kubectl', 'create', '--validate=false', '--dry-run=server', '-f', '-'],
        text,
      );
      if (stderr.includes('denied by admission control') !== spec.hasAdmissionPlugin)
        throw new Error(`${server.name} has the earlier admission plugins: ${stderr}`);
    }
  }

  private async rollOut(interruption: Interruption | undefined, spec: Specification): Promise<void> {
    const host = this.pick(this.cluster.servers);
    await this.operator.type(host, ['upgrade', '--all-hosts', `--config=${await spec.writeTo(host)}`], interruption);
  }

  private pick<Item>(items: readonly Item[]): Item {
    return items[this.random.integer(items.length)] as Item;
  }
}
