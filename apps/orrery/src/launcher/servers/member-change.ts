import { Node } from '@orrery/api/objects';
import { errorMessage, type Milliseconds } from '@orrery/runtime';
import { resizeMembers } from '@orrery/storage';
import { type AdminTarget, askAdmin } from '../../channels/admin/admin-socket.driver.ts';
import type { VerbRequest } from '../../channels/admin/verb-requests.ts';
import { responseTimeoutMs } from '../../channels/admin/wait-timeout.ts';
import { ownServer, type Server } from '../../data-directory/server-list.ts';
import { removalProblem, withState } from './membership-rules.ts';
import { natsNameOf } from './server-placement.ts';
import { askServers, type HostCleanup, launcherOf } from './server-requests.ts';
import type { ServerRoster } from './server-roster.ts';

const retryDelay: Milliseconds = 300;
const reportAfter: Milliseconds = 10_000;
const resizeTimeout: Milliseconds = 3_000;
/** For a host's services to stop, and for the removal of its containers. */
const departureTimeout: Milliseconds = 180_000;

const unreachable: HostCleanup = { state: 'unknown' };

type OtherHost = Server | Pick<Server, 'node' | 'address'>;

/** One addition or removal of a host. Each step can be repeated, so an interrupted change is simply run again. */
export class MemberChange {
  constructor(
    private readonly roster: ServerRoster,
    private readonly report: (step: string) => void,
    private readonly signal: AbortSignal,
  ) {}

  /** On a new server whose services run. It votes last, so that a join which fails earlier costs no quorum. */
  async completeJoin(): Promise<void> {
    const { roster } = this;
    const { number } = roster.note;
    const isJoining = (list = roster.note.list) => ownServer({ number, list })?.state === 'joining';
    if (!isJoining()) return;
    await this.untilReplicated([number]);
    const member = `storage-${number}`;
    await this.resize((current) => (isJoining() ? [...current, member] : current));
    await this.until(() => roster.change((list) => (isJoining(list) ? withState(list, number, 'member') : list)));
  }

  /** Of another host, dead or alive. */
  async remove(node: string): Promise<HostCleanup> {
    const { roster } = this;
    const list = await this.withQuorum();
    const server = list.servers.find((one) => one.node === node);
    if (server?.number === roster.note.number)
      throw new Error(
        list.servers.length > 1
          ? `${node} is this host; run the command on another server`
          : `${node} is the only server; orrery down stops the cluster`,
      );
    return server ? this.removeServer(server) : this.removeWorker(node);
  }

  /** The loss of a host may have begun an election just now. */
  private async withQuorum() {
    const { roster } = this;
    const { servers } = roster.note.list;
    const running = await askServers(servers, roster.parts.certificates(), roster.note.list);
    if (running.length > servers.length / 2) return this.until(() => roster.read());
    return roster.read().catch((cause: unknown) => {
      throw new Error(
        `the cluster has no quorum, with ${running.length} of ${servers.length} servers running; start the others, or see orrery help host reset-quorum`,
        { cause },
      );
    });
  }

  private async removeWorker(node: string): Promise<HostCleanup> {
    const found = await this.until(() => this.roster.api.get(Node, { namespace: '', name: node }));
    if (!found) throw new Error(`the cluster has no host ${node}; orrery status lists the hosts`);
    const address = found.status.addresses?.find(({ type }) => type === 'InternalIP')?.address;
    const cleanup = address ? await this.shutDown({ node, address }) : unreachable;
    await this.deleteNode(node);
    return cleanup;
  }

  private async removeServer(server: Server): Promise<HostCleanup> {
    const { roster } = this;
    const { node, number } = server;
    const healthy = await roster.healthy();
    const { servers } = await roster.change((list) => {
      const problem = removalProblem(list, server, healthy);
      if (problem) throw new Error(problem);
      return withState(list, number, 'leaving');
    });
    const leaveStorage = () => this.resize((current) => current.filter((name) => name !== `storage-${number}`));
    // One of two servers is needed for the quorum until it has left.
    if (servers.length === 2) {
      if (healthy.includes(number)) await this.until(async () => roster.parts.launcher.natsPeers?.gather());
      await leaveStorage();
      // Its services would wait for that member while they stop.
      await this.ask(server, ['stop', `storage-${number}`]);
    }
    const cleanup = await this.shutDown(server);
    await leaveStorage();
    await this.deleteNode(node);
    await this.until(() => roster.change((list) => withState(list, number, 'removed')));
    await this.untilReplicated(healthy.filter((one) => one !== number));
    return cleanup;
  }

  /** Before its Node is deleted, which a running kubelet would register again. */
  private async shutDown(host: OtherHost): Promise<HostCleanup> {
    if (!(await this.ask(host, ['now']))) {
      this.report(`${host.node} does not respond; if it still runs, run orrery down on it`);
      return unreachable;
    }
    const report = await askAdmin(this.launcherOf(host), ['leave', 'wait'], departureTimeout).catch((error: unknown) =>
      this.report(`${host.node} has not reported its stop: ${errorMessage(error)}`),
    );
    if (!report) return unreachable;
    await this.until(async () => {
      if (await this.ask(host, ['now'])) throw new Error(`${host.node} is still stopping`);
    });
    const { data, leftovers } = report;
    if (leftovers !== undefined) return { state: 'incomplete', data, leftovers };
    this.report(`${host.node} has stopped`);
    return { state: 'complete', data };
  }

  /** Whether the host has carried the request out. */
  private ask(host: OtherHost, request: VerbRequest): Promise<boolean> {
    return askAdmin(this.launcherOf(host), request, responseTimeoutMs).then(
      () => true,
      () => false,
    );
  }

  private launcherOf(host: OtherHost): AdminTarget {
    return launcherOf(host, this.roster.parts.certificates(), this.roster.note.list, 'number' in host);
  }

  private deleteNode(name: string): Promise<void> {
    return this.until(() => this.roster.api.delete(Node, { namespace: '', name }));
  }

  private untilReplicated(numbers: readonly number[]): Promise<void> {
    return this.until(async () => this.roster.parts.launcher.natsPeers?.checkReplicated(numbers.map(natsNameOf)));
  }

  private resize(choose: (current: readonly string[]) => readonly string[]): Promise<void> {
    const { launcher, host } = this.roster.parts;
    return this.until(() =>
      launcher.withStorageBus(async (bus) => {
        for await (const step of resizeMembers({ bus, subjects: launcher.subjects, host }, choose, resizeTimeout))
          this.report(step);
      }),
    );
  }

  /** Repeats a step until it succeeds or the signal aborts. */
  private async until<T>(step: () => Promise<T>): Promise<T> {
    const { clock, timers } = this.roster.parts.host;
    for (let reportAt = clock.monotonic() + reportAfter; ; await timers.sleep(retryDelay, this.signal)) {
      try {
        return await step();
      } catch (error) {
        if (clock.monotonic() < reportAt) continue;
        this.report(`waiting: ${errorMessage(error)}`);
        reportAt = clock.monotonic() + reportAfter;
      }
    }
  }
}
