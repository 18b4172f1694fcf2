import { type EndpointSlice, keyOf, Node, type ObjectKey, Service } from '@orrery/api/objects';
import { CoalescedSync, type Informer, type Informers } from '@orrery/client';
import type { Host, Milliseconds } from '@orrery/runtime';
import { probeProcess, Startup } from '@orrery/service';
import { HttpPorts } from '../health-checks/http-ports.driver.ts';
import type { NodePrograms } from '../node-programs/node-programs.ts';
import { PortProber, type Target } from '../server-endpoints/port-prober.ts';
import type { ServerEndpoints } from '../server-endpoints/server-endpoints.ts';
import { announcedAddresses, candidates } from './candidates.ts';
import { holdAddresses, linkOf, releaseAddresses } from './held-addresses.ts';

/** Open on a node while it is able to announce addresses. */
const candidacyPort = 6453;
const renewInterval: Milliseconds = 3_000;
/** A renewal that is so late shows that this process has stalled. */
const latenessMax: Milliseconds = 500;
/** Gratuitous ARP is repeated until the address has expired on a host whose process was killed. */
const arpDuration: Milliseconds = 12_000;
/** And once in this time, since another node may have held the address without this one noticing. */
const arpInterval: Milliseconds = 60_000;

interface AnnouncerOptions {
  readonly cidr: string;
  /** A node that reaches fewer than half of the servers then holds no address: it may be the one that is cut off. */
  readonly needsQuorum: boolean;
}

/** What the proxy knows. */
interface ProxyView {
  readonly servers: ServerEndpoints;
  nodeIp(family: 'IPv4'): string | undefined;
  slicesOf(service: ObjectKey): EndpointSlice[];
}

/**
 * Holds each load balancer's address for which no candidate before this node responds. Nodes decide without writing to the API, so two may hold an address
 * for a moment; both then carry its traffic.
 */
export class Announcer {
  private readonly startup = new Startup();
  private readonly services: Informer<Service>;
  private readonly nodes: Informer<Node>;
  private readonly time: Pick<Host, 'clock' | 'timers'>;
  private readonly sync: CoalescedSync;
  private readonly prober: PortProber;
  private readonly ports: HttpPorts;
  private hasRules = false;
  private link: string | undefined;
  /** `undefined` until those of an earlier process are released. */
  private held: readonly string[] | undefined;
  private isRenewalDue = false;
  private renewedAt: Milliseconds = 0;
  private wasLate = false;
  private changedAt: Milliseconds = 0;
  private arpSentAt: Milliseconds = 0;

  constructor(
    private readonly options: AnnouncerOptions,
    informers: Informers,
    private readonly host: Host,
    private readonly view: ProxyView,
    private readonly programs: NodePrograms,
  ) {
    this.services = informers.for(Service, { indexes: { type: ({ spec }) => [spec.type ?? ''] } });
    this.nodes = informers.for(Node);
    this.time = host.real ?? host;
    this.sync = new CoalescedSync(() => this.apply(), this.time.timers, host.logger);
    this.prober = new PortProber(host, probeProcess, () => this.sync.request());
    this.ports = new HttpPorts(undefined, host.logger);
  }

  async start(): Promise<void> {
    const { startup, sync, programs, host } = this;
    const { cidr } = this.options;
    this.link = await linkOf(programs, cidr);
    if (!this.link)
      return host.logger.warn('this node announces no load balancers: their CIDR is in none of its subnets', { cidr });
    host.death?.addEventListener('abort', () => void this.ports.stop(), { signal: startup.signal });
    for (const part of [{ stop: () => releaseAddresses(programs) }, this.ports, this.prober, sync])
      await startup.run(part);
    await startup.run(this.nodes.onChange(() => sync.request()));
    this.renewedAt = this.time.clock.monotonic();
    await startup.open(
      async () => this.time.timers.every(renewInterval, () => this.renew()),
      (timer) => timer.cancel(),
    );
  }

  stop(): Promise<void> {
    return this.startup.stop();
  }

  /** After each change of Services, endpoints or servers. A node without rules must attract no traffic. */
  rulesWritten(): void {
    this.hasRules = true;
    this.sync.request();
  }

  private renew(): void {
    const now = this.time.clock.monotonic();
    this.wasLate = now - this.renewedAt > renewInterval + latenessMax;
    this.renewedAt = now;
    // Another node may have announced the addresses meanwhile.
    if (this.wasLate) this.changedAt = now;
    this.isRenewalDue = true;
    this.ports.doubt();
    this.sync.request();
  }

  private async apply(): Promise<void> {
    const { link, prober, view } = this;
    if (!link || !this.hasRules) return;
    const own = view.servers.reachesQuorum || !this.options.needsQuorum ? view.nodeIp('IPv4') : undefined;
    const rivals = own ? this.rivalsOf(own) : new Map<string, Target[]>();
    prober.watch([...rivals.values()].flat());
    // A new rival's first probe changes nothing until it has ended. Nor does a stalled rival while this node stalls too: that is overload.
    const isOurs = (ip: string) => (rival: Target) => {
      const state = prober.stateOf(rival);
      const isUnknown = state === undefined || (state === 'stalled' && this.wasLate);
      return isUnknown ? this.held?.includes(ip) : state !== 'open';
    };
    const wanted = [...rivals].filter(([ip, before]) => before.every(isOurs(ip))).map(([ip]) => ip);
    try {
      await this.hold(link, wanted.sort());
    } catch (error) {
      await this.ports.serve([]);
      throw error;
    }
    await this.ports.serve(
      own ? [{ purpose: 'load balancers', bindAddress: own, port: candidacyPort, answer: () => undefined }] : [],
    );
  }

  /** For each address of which this node is a candidate, those before it. */
  private rivalsOf(own: string): Map<string, Target[]> {
    const [nodes, servers] = [this.nodes.lister.list(), this.view.servers.addresses];
    const rivals = new Map<string, Target[]>();
    for (const service of this.services.lister.byIndex('type', 'LoadBalancer')) {
      for (const ip of announcedAddresses(service, this.options.cidr)) {
        const order = candidates({ ip, service, slices: this.view.slicesOf(keyOf(service)) }, nodes, servers);
        const before = order.slice(0, order.indexOf(own)).map((address) => ({ address, port: candidacyPort }));
        if (order.includes(own)) rivals.set(ip, before);
      }
    }
    return rivals;
  }

  private async hold(link: string, ips: readonly string[]): Promise<void> {
    const now = this.time.clock.monotonic();
    const isChanged = this.held?.join() !== ips.join();
    if (!isChanged && !this.isRenewalDue) return;
    if (isChanged) this.changedAt = now;
    const sendsArp = now - this.changedAt < arpDuration || now - this.arpSentAt > arpInterval;
    if (ips.length > 0) await holdAddresses(this.programs, link, ips, sendsArp);
    if (sendsArp) this.arpSentAt = now;
    this.isRenewalDue = false;
    if (!isChanged) return;
    await releaseAddresses(this.programs, ips);
    this.held = ips;
    this.host.logger.info('announced load balancer addresses', { addresses: ips.join(), link });
  }
}
