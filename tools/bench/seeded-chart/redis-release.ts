import { readFileSync } from 'node:fs';
import { PersistentVolumeClaim, Service } from '@orrery/api/objects';
import { HttpApiClient, readKubeconfig } from '@orrery/client';
import { SystemTimers } from '@orrery/runtime';
import { runProgram } from '../cluster/child-process.ts';
import { until } from '../upstream/upstream-control-plane.ts';

/** The chart's default. */
export const replicas = 3;
const keys = 100_000;
/** Sentinel kills a script, or replaces its master, if it runs as long as one over all keys can on a busy host. */
const keysPerScript = 5_000;
/** The first and last key for each run of a script. */
const ranges = Array.from({ length: keys / keysPerScript }, (_, index) =>
  [index * keysPerScript + 1, (index + 1) * keysPerScript].map(String),
);

const seedScript = `for i = tonumber(ARGV[1]), tonumber(ARGV[2]) do redis.call('set', 'row:' .. i, redis.sha1hex(i)) end`;
/** Returns how many keys of a range have their seeded value. */
const countScript = `local intact = 0
for i = tonumber(ARGV[1]), tonumber(ARGV[2]) do if redis.call('get', 'row:' .. i) == redis.sha1hex(i) then intact = intact + 1 end end
return intact`;

/** The directory of redis-ha, and the files with its values. */
export interface Chart {
  readonly folder: string;
  readonly values: readonly string[];
}

/** A release of redis-ha. It queries each server through that server's Service, so the caller must run on a node. */
export class RedisRelease {
  readonly api: HttpApiClient;
  private readonly chart: Chart;
  private readonly kubeconfig: string;

  constructor(chart: Chart, kubeconfig: string) {
    this.chart = chart;
    this.kubeconfig = kubeconfig;
    this.api = new HttpApiClient(readKubeconfig(readFileSync(kubeconfig, 'utf8')), new SystemTimers());
  }

  async install(): Promise<void> {
    const values = this.chart.values.map((file) => `--values=${file}`);
    await this.helm('install', 'redis', this.chart.folder, ...values);
  }

  /** Helm leaves the PVCs of a StatefulSet, and with them the data. */
  async uninstall(): Promise<void> {
    await this.helm('uninstall', 'redis');
    const claims = async () => (await this.api.list(PersistentVolumeClaim, {})).items;
    for (const { metadata } of await claims())
      await this.api.delete(PersistentVolumeClaim, { namespace: 'default', name: metadata.name });
    await until(async () => (await claims()).length === 0, 'the deletion of the PVCs');
  }

  /** Returns when every server has the keys on its disk, because a snapshot does not hold memory. */
  async seed(): Promise<void> {
    const servers = await this.servers();
    await replicate(servers, ...ranges.map((range) => ['eval', seedScript, '0', ...range]));
    for (const server of servers) await expectReply('OK', server, 'save');
  }

  /** Changes a key, deletes one and adds two, on the disk of every server. Throws unless replication works. */
  async damage(): Promise<void> {
    const servers = await this.servers();
    await replicate(servers, ['mset', 'row:1', 'damaged', 'extra:1', '', 'extra:2', ''], ['del', 'row:2']);
    await expectCounts(servers, keys + 1, keys - 2);
    for (const server of servers) await expectReply('OK', server, 'save');
  }

  /** Throws unless each server returns exactly the seeded data. It does not retry. */
  async verify(): Promise<void> {
    await expectCounts(await this.servers(), keys, keys);
  }

  private async servers(): Promise<string[]> {
    const { items } = await this.api.list(Service, {});
    const servers = items.filter(({ metadata }) => metadata.name.startsWith('redis-announce-'));
    if (servers.length !== replicas) throw new Error(`the release has ${servers.length} of ${replicas} servers`);
    return servers.map(({ spec }) => spec.clusterIP ?? '');
  }

  private helm(...args: string[]): Promise<string> {
    return runProgram('helm', [`--kubeconfig=${this.kubeconfig}`, ...args, '--wait', '--timeout=10m']);
  }
}

/** Writes to the master, and waits until every replica has applied that. */
async function replicate(servers: readonly string[], ...commands: string[][]): Promise<void> {
  const master = await masterOf(servers);
  for (const command of commands) await query(master, ...command);
  const written = await offsetOf(master);
  for (const server of servers) await until(async () => (await offsetOf(server)) >= written, 'replication');
}

/** A replica is Ready a moment before its master counts it, and until then the master rejects writes. */
async function masterOf(servers: readonly string[]): Promise<string> {
  let master: string | undefined;
  await until(async () => {
    const reports = await Promise.all(servers.map((server) => query(server, 'info', 'replication')));
    master = servers[reports.findIndex((report) => report.match(/state=online/g)?.length === replicas - 1)];
    return master !== undefined;
  }, 'a master with all its replicas');
  return master as string;
}

async function offsetOf(server: string): Promise<number> {
  return Number(/master_repl_offset:(\d+)/.exec(await query(server, 'info', 'replication'))?.[1]);
}

async function expectCounts(servers: readonly string[], all: number, intact: number): Promise<void> {
  const check = async (server: string) => {
    await expectReply(String(all), server, 'dbsize');
    let found = 0;
    for (const range of ranges) found += Number(await query(server, 'eval_ro', countScript, '0', ...range));
    if (found !== intact) throw new Error(`${server} has ${found} keys with their seeded value, not ${intact}`);
  };
  await Promise.all(servers.map(check));
}

async function expectReply(expected: string, server: string, ...command: string[]): Promise<void> {
  const reply = await query(server, ...command);
  if (reply !== expected)
    throw new Error(`${server} replied ${JSON.stringify(reply)} to ${command[0]}, not ${JSON.stringify(expected)}`);
}

async function query(server: string, ...command: string[]): Promise<string> {
  return (await runProgram('redis-cli', ['-e', '-h', server, ...command])).trim();
}
