import { rmSync } from 'node:fs';
import type { Fault } from '@orrery/chaos';
import type { etcdserverpb } from '@orrery/proto/etcd';
import type { Random } from '@orrery/runtime';
import { answer } from '../../resilience/storage/etcd-access.ts';
import { eventually } from '../../support/eventually.ts';
import { electionTimeoutMs, inTime, type ServiceCluster, statusOf } from './service-cluster.ts';
import type { ServiceMember } from './service-member.ts';

export interface HistoryFault {
  /** The interval of compactions, where the fault needs one. */
  readonly compactionMs?: number;
  /** The members' setting, where the fault needs a small one. */
  readonly keptEntriesMax?: number;
  /** The members need disks that can lose power. */
  readonly losesPower?: boolean;
  /** Resolves when the fault is over, with how often it is known to have struck. */
  inject(cluster: ServiceCluster, random: Random): Promise<number>;
}

/** Long enough for an election, and for requests to time out. */
const duration = '1500ms';

export const faults = {
  kill: { inject: async (cluster, random) => restart(await minority(cluster, random)) },
  'kill of all': { inject: ({ members }) => restart(members) },
  freeze: onOne({ kind: 'freeze', duration }),
  partition: onOne({ kind: 'partition', duration }),
  'inbound partition': onOne({ kind: 'partition', direction: 'in', duration }),
  'outbound partition': onOne({ kind: 'partition', direction: 'out', duration }),
  delay: onOne({ kind: 'delay', delay: '150ms', duration }),
  lose: onAll({ kind: 'lose', rate: 0.1, duration }),
  repeat: onAll({ kind: 'repeat', duration }),
  reorder: onAll({ kind: 'reorder', delay: '30ms', duration }),
  'disk-slow': onOne({ kind: 'disk-slow', delay: '200ms', duration }),
  'disk-full': onOne({ kind: 'disk-full', duration }),
  'disk-no-sync': { inject: failSyncs },
  'disk-corrupt': onOne({ kind: 'disk-corrupt' }),
  'clock-skew': { inject: skewClocks },
  compaction: { compactionMs: 200, inject: awaitCompactions },
  'snapshot catch-up': { compactionMs: 200, keptEntriesMax: 10, inject: leaveBehind },
  'member replacement': { inject: replaceMember },
  'NATS restart': { inject: restartBroker },
  'power cut of a minority': powerCut(minority),
  'power cut of a majority': powerCut(async (cluster) =>
    (await cluster.byRole()).slice(0, (cluster.members.length + 1) / 2),
  ),
  'power cut of all': powerCut(async ({ members }) => members),
  'slow leader': { inject: slowLeader },
} satisfies Record<string, HistoryFault>;

export type FaultName = keyof typeof faults;

function onAll(fault: Fault): HistoryFault {
  return { inject: (cluster, random) => strike(cluster, random, { ...fault, service: 'storage' }) };
}

function onOne(fault: Fault): HistoryFault {
  return {
    inject: async (cluster, random) => {
      const [{ name }] = await minority(cluster, random);
      return strike(cluster, random, { ...fault, instance: name });
    },
  };
}

/** The largest one. It begins with the leader two times in three. */
async function minority(cluster: ServiceCluster, random: Random): Promise<[ServiceMember, ...ServiceMember[]]> {
  const [leader, follower, ...others] = await cluster.byRole();
  return [random.integer(3) > 0 ? leader : follower, ...others.slice(0, (cluster.members.length - 3) / 2)];
}

/** Injects a fault of the catalogue, and ends it early when `until` resolves. */
async function strike(cluster: ServiceCluster, random: Random, fault: Fault, until?: () => Promise<void>) {
  const chaos = await cluster.chaos();
  const ending = new AbortController();
  const begun = Promise.withResolvers<unknown>();
  let strikes = 0;
  const injected = chaos.inject(fault, {
    seed: random.integer(2 ** 31),
    signal: ending.signal,
    begun: begun.resolve,
    ended: (round) => {
      strikes += round.strikes;
    },
  });
  await Promise.all([injected, until && begun.promise.then(until).finally(() => ending.abort())]);
  return strikes;
}

async function restart(members: readonly ServiceMember[]): Promise<number> {
  await Promise.all(members.map((member) => member.kill()));
  for (const member of members) member.start();
  return members.length;
}

function powerCut(choose: (cluster: ServiceCluster, random: Random) => Promise<ServiceMember[]>): HistoryFault {
  return {
    losesPower: true,
    async inject(cluster, random) {
      const members = await choose(cluster, random);
      const disks = members.flatMap((member) => cluster.disks.get(member) ?? []);
      await Promise.all(members.map((member) => member.kill()));
      await Promise.all(disks.map((disk) => disk.cutPower().then(() => disk.mount())));
      for (const member of members) member.start();
      return disks.length;
    },
  };
}

/** Too little delay for an election, so the leader has to make way by itself. */
async function slowLeader(cluster: ServiceCluster, random: Random): Promise<number> {
  const [leader] = await cluster.byRole();
  const fault = { kind: 'delay', delay: '170ms', instance: leader.name, duration: '1m' } as const;
  return strike(cluster, random, fault, async () => {
    await eventually('another member leads', async () => (await cluster.byRole())[0] !== leader);
  });
}

/** A member stops at a failed sync, and needs a restart. */
async function failSyncs(cluster: ServiceCluster, random: Random): Promise<number> {
  const [member] = await minority(cluster, random);
  const strikes = await strike(cluster, random, { kind: 'disk-no-sync', instance: member.name, duration });
  await restart([member]);
  return strikes;
}

/** Each member gets its own offset. All stay below the traffic's lease TTL of two hours, because etcd's model has no expiry. */
async function skewClocks(cluster: ServiceCluster, random: Random): Promise<number> {
  const skews = cluster.members.map(({ name }, index) => {
    const offset = `${index % 2 === 0 ? '' : '-'}${1 + random.integer(600)}s`;
    const fault = { kind: 'clock-skew', instance: name, offset, duration: '1m' } as const;
    return strike(cluster, random, fault, () => cluster.moreWritten(250));
  });
  return Math.min(...(await Promise.all(skews)));
}

/** The clients compact, so that the history has their requests. */
async function awaitCompactions(cluster: ServiceCluster): Promise<number> {
  const [{ maintenance }] = await cluster.byRole();
  const compactRevision = async () =>
    (await answer<etcdserverpb.HashKVResponse>((done) => maintenance.hashKv({ revision: 0 }, ...inTime(), done)))
      .compactRevision;
  const before = await compactRevision();
  await cluster.moreWritten(100);
  return (await compactRevision()) > before ? 1 : 0;
}

/** The others compact meanwhile, so the follower's watches cannot go on after the snapshot. */
async function leaveBehind(cluster: ServiceCluster, random: Random): Promise<number> {
  const [leader, follower] = await cluster.byRole();
  const installs = () => follower.log.split('installed a snapshot').length;
  const before = installs();
  const partition = { kind: 'partition', instance: follower.name, duration: '1m' } as const;
  await strike(cluster, random, partition, async () => {
    // The leader keeps its entries for a follower that it has heard from within an election timeout.
    await cluster.host.timers.sleep(2 * electionTimeoutMs);
    await cluster.moreWritten(60, leader);
  });
  await cluster.moreWritten(20, follower);
  return installs() - before;
}

/** The steps of docs/high-availability.md. A change that times out may have been applied, so each is repeated until the membership shows it. */
async function replaceMember(cluster: ServiceCluster, random: Random): Promise<number> {
  const [member] = await minority(cluster, random);
  const { cluster: api } = cluster.members.find((other) => other !== member) as ServiceMember;
  const ID = (await statusOf(member)).header?.memberId ?? '';
  const change = (role: 'none' | 'learner' | 'voter', request: Parameters<typeof answer>[0]) =>
    eventually(`the role of ${member.name} is ${role}`, async () => {
      const { members } = await answer<etcdserverpb.MemberListResponse>((done) =>
        api.memberList({ linearizable: true }, ...inTime(), done),
      );
      const listed = members.find((one) => one.ID === ID);
      if (role !== (listed ? (listed.isLearner ? 'learner' : 'voter') : 'none')) await answer(request);
      return true;
    });
  await change('none', (done) => api.memberRemove({ ID }, ...inTime(), done));
  await member.kill();
  rmSync(member.directory, { recursive: true });
  const peerURLs = [`http://${member.name}:2380`];
  await change('learner', (done) => api.memberAdd({ peerURLs, isLearner: true }, ...inTime(), done));
  member.start({ join: true });
  await change('voter', (done) => api.memberPromote({ ID }, ...inTime(), done));
  return 1;
}

async function restartBroker({ broker }: ServiceCluster): Promise<number> {
  await broker.kill();
  await broker.start();
  return 1;
}
