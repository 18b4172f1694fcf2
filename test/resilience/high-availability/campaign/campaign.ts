import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Clients } from '../checker/clients.ts';
import { Endpoint, loadBalancer } from '../checker/endpoint.ts';
import { gapsOf, gapTable } from '../checker/gaps.ts';
import type { List, Span } from '../checker/history.ts';
import { type HistoryLoss, type Violation, violationsOf } from '../checker/violations.ts';
import { type Fault, nameOf } from './fault-plan.ts';
import { type HaCluster, instancesOf } from './ha-cluster.ts';
import { injectors } from './inject-fault.ts';
import { logExcerpt, logLinesOf } from './service-logs.ts';

/** Limits for "never", wide enough for a busy host. How long it really takes is printed, and not asserted. */
const stallMaxMs = 30_000;
const recoveryMaxMs = 90_000;
/** `orrery status` costs a process, so it is asked only when reads have failed for nearly the 5 s that matter. */
const askStatusAfterMs = 4_000;
const pollMs = 100;
/** What storage logs when it replaces the registry log. */
const rebuildMessage = /registry log begins anew|log.*(deleting it|is deleted)/;

/** A fault from its injection until the cluster had recovered. */
interface Episode extends Span {
  readonly fault: Fault;
  readonly instances: readonly string[];
}

/** Runs the faults one after the other under the checker's load, prints the gaps, and returns the violations. */
export function runCampaign(cluster: HaCluster, faults: readonly Fault[]): Promise<string[]> {
  return new Campaign(cluster).run(faults);
}

class Campaign {
  private readonly endpoints: readonly string[];
  private readonly clients: Clients;
  private readonly episodes: Episode[] = [];
  private readonly failures: Violation[] = [];
  private isOver = false;

  constructor(private readonly cluster: HaCluster) {
    const endpoints = Endpoint.allOf(join(cluster.processes.data, 'kubeconfig'));
    this.endpoints = endpoints.map(({ name }) => name);
    this.clients = new Clients(endpoints);
  }

  async run(faults: readonly Fault[]): Promise<string[]> {
    this.clients.start();
    const asking = this.askStatusWhileReadsFail();
    let final: List | undefined;
    try {
      let isWell = await this.recovers();
      for (const fault of faults) if (isWell) isWell = await this.suffer(fault, faults.length);
      if (isWell) final = await this.finalList();
    } finally {
      this.isOver = true;
      await Promise.all([asking, this.clients.stop()]);
    }
    return this.report(final);
  }

  /** Whether the cluster recovered. */
  private async suffer(fault: Fault, count: number): Promise<boolean> {
    const { cluster, clients } = this;
    const instances = await this.targetsOf(fault);
    const start = Date.now();
    const hold = () => this.hold(fault, instances);
    try {
      await injectors[fault.kind]({ cluster, instances, hold, writeLarge: () => clients.writeLarge() });
    } catch (error) {
      this.fail('stalled', String(error));
    }
    const hasRecovered = await this.recovers();
    const episode = { fault, instances, start, end: Date.now() };
    this.episodes.push(episode);
    const { writeMs, watchMs } = this.gapsOf(episode);
    const times = `write gap ${writeMs} ms, watch gap ${watchMs} ms, over after ${episode.end - start} ms`;
    print(`${clock(start)} ${this.episodes.length}/${count} ${nameOf(fault)} (${instances}): ${times}`);
    return hasRecovered;
  }

  private async targetsOf({ service, target, pick = 0 }: Fault): Promise<string[]> {
    if (service === 'cluster') return [];
    const all = instancesOf(service);
    if (target === 'all') return all;
    let leader: string | undefined;
    const hasLeader = async () => {
      leader = await this.cluster.leaderOf(service);
      return leader !== undefined;
    };
    if (target !== 'one' && !(await within(stallMaxMs, hasLeader))) throw new Error(`${service} has no leader`);
    const fitting = all.filter((instance) => (instance === leader) === (target === 'leader'));
    return fitting.splice(pick % fitting.length, 1);
  }

  /** Lasts until clients are served again, so that the end of the fault cuts no gap short. */
  private async hold({ holdMs = 0 }: Fault, instances: readonly string[]): Promise<void> {
    const since = Date.now();
    await sleep(holdMs);
    const unserved = () => this.unservedSince(since).filter((endpoint) => !instances.includes(endpoint));
    if (await within(stallMaxMs, () => unserved().length === 0)) return;
    this.fail('stalled', `no service at ${unserved()} while only ${instances} had a fault`);
  }

  private async recovers(): Promise<boolean> {
    const since = Date.now();
    const isWell = async () => this.unservedSince(since).length === 0 && (await this.askStatus()) === undefined;
    if (await within(recoveryMaxMs, isWell)) return true;
    this.fail(
      'no recovery',
      `no service at [${this.unservedSince(since)}]; ${(await this.askStatus()) ?? 'status is healthy'}`,
    );
    return false;
  }

  private unservedSince(time: number): string[] {
    return this.endpoints.filter((endpoint) => !this.clients.isServedSince(time, endpoint));
  }

  private async askStatus(): Promise<string | undefined> {
    const start = Date.now();
    const problems = await this.cluster.processes.check();
    this.clients.history.probes.push({ source: 'status', start, end: Date.now(), isHealthy: problems === undefined });
    return problems;
  }

  private async askStatusWhileReadsFail(): Promise<void> {
    const { reads } = this.clients.history;
    const isFailing = (at: string) => {
      const last = reads.findLast(({ endpoint, outcome }) => endpoint === at && outcome === 'ok');
      return last !== undefined && Date.now() - last.end > askStatusAfterMs;
    };
    while (!this.isOver) {
      if (this.endpoints.some(isFailing)) await this.askStatus();
      await sleep(10 * pollMs);
    }
  }

  /** A watch that does not reach it in time has missed events, which the checker then reports. */
  private async finalList(): Promise<List | undefined> {
    const { clients, endpoints } = this;
    await clients.stopWriting();
    let list: List | undefined;
    await within(stallMaxMs, async () => {
      list = await clients.list();
      return list !== undefined;
    });
    if (list === undefined) this.fail('no recovery', 'the final list failed');
    const last = (list?.items ?? []).reduce((most, { revision }) => Math.max(most, revision), 0);
    await within(stallMaxMs, () => endpoints.every((endpoint) => clients.hasWatched(last, endpoint)));
    return list;
  }

  private report(final: List | undefined): string[] {
    const { history } = this.clients;
    const { data } = this.cluster.processes;
    // Without a final list, writes and events cannot be told from those that are only late.
    const found = violationsOf(history, final ?? { revision: 0, items: [] }, this.historyLosses()).filter(
      ({ rule }) => final !== undefined || (rule !== 'lost write' && rule !== 'missed event'),
    );
    const violations = [...this.failures, ...found].sort((one, other) => one.at - other.at);
    const acknowledged = history.writes.filter((write) => write.acknowledged).length;
    const relists = history.watches.length - this.endpoints.length;
    print(gapTable(this.episodes.map((episode) => ({ name: nameOf(episode.fault), ...this.gapsOf(episode) }))));
    print(`${acknowledged} acknowledged writes, ${relists} relists, ${violations.length} violations`);
    const byEpisode = Map.groupBy(violations, ({ at }) => this.episodes.findLast(({ start }) => start <= at));
    for (const episode of [...byEpisode.keys()].slice(0, 3)) {
      const { start, end } = episode ?? { start: 0, end: Date.now() };
      print(`logs of ${this.titleOf(episode)}:\n${logExcerpt(data, { start: start - 2_000, end })}`);
    }
    return [...byEpisode].flatMap(([episode, own]) =>
      [...Map.groupBy(own, ({ rule }) => rule)].map(([rule, [first, ...more]]) => {
        return `${this.titleOf(episode)}: ${rule} at ${clock(first?.at ?? 0)}: ${first?.detail} (and ${more.length} more)`;
      }),
    );
  }

  /**
   * Everywhere, where a fault left no copy of the registry log or storage logged that it replaced it.
   * At an API server that restarts: its watch cache begins with a list, as upstream's does.
   */
  private historyLosses(): HistoryLoss[] {
    const logged = logLinesOf(this.cluster.processes.data, 'storage').filter(({ message }) =>
      rebuildMessage.test(message),
    );
    return this.episodes.flatMap(({ fault, instances, start, end }) => {
      const isRebuilt = nameOf(fault) === 'delete-data/nats/all' || logged.some(({ at }) => start <= at && at <= end);
      if (isRebuilt || fault.kind === 'down-up') return [{ start, end, endpoints: this.endpoints }];
      const isRestarted = fault.service === 'apiserver' && ['kill', 'rolling-restart'].includes(fault.kind);
      return isRestarted ? [{ start, end, endpoints: [...instances, loadBalancer] }] : [];
    });
  }

  /** An API server that is itself the target is left out: its clients use the load balancer. */
  private gapsOf(episode: Episode) {
    const others = this.endpoints.filter((endpoint) => !episode.instances.includes(endpoint));
    return gapsOf(this.clients.history, others, episode);
  }

  private titleOf(episode: Episode | undefined): string {
    return episode ? `fault ${this.episodes.indexOf(episode) + 1}, ${nameOf(episode.fault)}` : 'the start';
  }

  private fail(rule: Violation['rule'], detail: string): void {
    this.failures.push({ rule, at: Date.now(), detail });
  }
}

async function within(timeoutMs: number, condition: () => boolean | Promise<boolean>): Promise<boolean> {
  const deadline = Date.now() + timeoutMs;
  while (!(await condition())) {
    if (Date.now() > deadline) return false;
    await sleep(pollMs);
  }
  return true;
}

function clock(time: number): string {
  return new Date(time).toISOString().slice(11, 23);
}

/** Not `console`, whose output Jest holds back and decorates. */
function print(text: string): void {
  process.stderr.write(`${text}\n`);
}
