import type { Duplex } from 'node:stream';
import type { Address, Client, ClusterRouting, RemotePods, Sighting, Target } from './cluster-routing.ts';
import type { SimulatedFaults } from './simulated-faults.ts';
import type { SimulatedNetwork, SimulatedPod } from './simulated-network.ts';

/** A pod that accepts a connection, and the port on which it does. */
export interface Peer {
  readonly pod: SimulatedPod;
  readonly port: number;
  /** Where a local binary decides whether it accepts: opens the real connection. `host` is the name that the client used. */
  readonly dial?: (host: string, signal: AbortSignal) => Promise<Duplex>;
}

/** The outcome of an attempt to connect. */
export interface Connection {
  /** Absent if the name does not resolve. */
  readonly address?: string;
  /** Absent if nobody accepts. */
  readonly peer?: Peer;
  /** Why the attempt times out, instead of being refused. */
  readonly silence?: string;
  /** False for hosts whose state is not known here: those outside of the cluster, the nodes, and Services without a selector, such as the API's. */
  readonly isSimulated: boolean;
}

/** What lies around a node's pods. */
export interface NetworkParts {
  readonly network: SimulatedNetwork;
  /** Without it, pods know no Service and no NetworkPolicy. */
  readonly routing?: ClusterRouting | undefined;
  /** Without it, pods reach only those in `network`. */
  readonly remotePods?: RemotePods | undefined;
}

const loopback = new Set(['localhost', '127.0.0.1', '0.0.0.0', '[::1]']);
const ipv4 = /^\d+(\.\d+){3}$/;
const droppedByPolicy = 'a NetworkPolicy drops it';
/** Stands for an endpoint that a restore has not set up again yet. */
const resuming: SimulatedPod = { hostname: '', answers: () => true };

/** The simulated network as one container has it: names of Services, and addresses that answer. */
export class PodNetworkView {
  /** Its script catches up after a restore, as those of its peers may. */
  isReplaying = false;

  constructor(
    private readonly parts: NetworkParts,
    private readonly pod: Client & { readonly hostname: string; readonly sandboxId?: string },
    private readonly faults?: SimulatedFaults,
  ) {}

  get ip(): string {
    return this.pod.ip;
  }

  /** No addresses: the name does not resolve. `isSimulated` as in `Connection`. */
  async resolve(host: string): Promise<{ addresses: readonly string[]; isSimulated: boolean }> {
    const found = await this.lookUp(host);
    const addresses = found === 'foreign' || this.lacksDns(host) ? [] : found;
    return {
      addresses: await Promise.all(addresses.map((address) => this.sandboxIp(address))),
      isSimulated: found !== 'foreign' && (found[0] === undefined || this.isKnown(found[0])),
    };
  }

  /** `host` is a name or an IP, of a pod or a Service. */
  async connect(host: string, port: number, protocol: Target['protocol'] = 'TCP'): Promise<Connection> {
    const found = await this.lookUp(host);
    const [first] = found === 'foreign' ? [] : found;
    if (first === undefined) return { isSimulated: found !== 'foreign' };
    if (this.lacksDns(host)) return { isSimulated: this.isKnown(first) };
    const target = { ...first, port, protocol };
    return this.isPod(first) ? this.connectToPod(target) : this.connectToService(target);
  }

  /** Whether a connection leads to a local binary, or would if its pod were ready. */
  async isLocal(host: string, port: number): Promise<boolean> {
    const { network, routing } = this.parts;
    if (!network.hasLocalPods) return false;
    const { address = '', peer } = await this.connect(host, port);
    if (peer) return peer.dial !== undefined;
    const members = this.isOwn(host) ? [] : (routing?.members(this.pod, host) ?? []);
    return [address, ...members].some((ip) => network.find(ip)?.dial !== undefined);
  }

  /** The pod at an IP as the node sees it, which uses no cluster DNS and is exempt from NetworkPolicies. */
  async podAt(ip: string): Promise<SimulatedPod | undefined> {
    const near = this.parts.network.find(ip);
    if (near || loopback.has(ip) || !ipv4.test(ip)) return near;
    const [address] = await this.lookUp(ip).then((found) => (found === 'foreign' ? [] : found));
    const seen = address && (await this.find(address));
    return seen?.is === 'sandbox' ? seen.pod : undefined;
  }

  private async connectToPod(target: Target): Promise<Connection> {
    const seen = await this.find(target);
    const address = seen.is === 'sandbox' ? seen.ip : target.ip;
    if (seen.is === 'foreign' || seen.is === 'unknown') return { address, isSimulated: false };
    if (!this.allows(target)) return { address, silence: droppedByPolicy, isSimulated: true };
    return { address, isSimulated: true, ...(!this.hasFault('cut') && this.outcomeAt(target, seen)) };
  }

  /** The first endpoint that accepts gets the connection. */
  private async connectToService(service: Target): Promise<Connection> {
    const { endpoints = [], isComplete = false } = this.parts.routing?.route(this.pod, service) ?? {};
    const allowed = endpoints.filter((endpoint) => this.allows(endpoint));
    let result: Connection = { address: service.ip, isSimulated: isComplete };
    if (endpoints.length > 0 && allowed.length === 0) return { ...result, silence: droppedByPolicy };
    const downNodes = new Set<string | undefined>();
    for (const endpoint of this.hasFault('cut') ? [] : allowed) {
      if (downNodes.has(endpoint.owner?.node)) continue;
      const seen = await this.find(endpoint);
      result = { ...result, ...this.outcomeAt(endpoint, seen), ...(seen.is === 'unknown' && { isSimulated: false }) };
      if (result.peer) break;
      if (seen.is === 'exited' || seen.is === 'unreachable') downNodes.add(endpoint.owner?.node);
    }
    return result;
  }

  private outcomeAt({ port, owner }: Target, seen: Sighting): Pick<Connection, 'peer' | 'silence'> {
    const pod = seen.is === 'sandbox' ? seen.pod : undefined;
    if (pod?.answers()) return { peer: peerAt(pod, port) };
    if (this.isReplaying && !pod?.dial) return { peer: peerAt(resuming, port) };
    return seen.is === 'unreachable' ? { silence: `the container runtime of ${owner?.node} does not respond` } : {};
  }

  private async find({ ip, owner }: Address): Promise<Sighting> {
    const near = this.parts.network.sandboxOf(ip, owner?.uid);
    if (near) return { is: 'sandbox', ...near };
    return (owner && (await this.parts.remotePods?.find(ip, owner))) ?? { is: 'foreign' };
  }

  /** The simulated network knows a pod by its first IP, and gives one on the host's network an IP of its own. */
  private async sandboxIp(address: Address): Promise<string> {
    const seen = address.isAlias ? await this.find(address) : undefined;
    return seen?.is === 'sandbox' ? seen.ip : address.ip;
  }

  private async lookUp(host: string): Promise<readonly Address[] | 'foreign'> {
    if (this.isOwn(host)) return [{ ip: this.pod.ip }];
    await this.parts.routing?.synced();
    const found = this.parts.routing?.lookUp(this.pod, host) ?? 'foreign';
    return found === 'foreign' && ipv4.test(host) ? [{ ip: host }] : found;
  }

  private isPod({ ip, owner }: Address): boolean {
    return owner !== undefined || this.parts.network.find(ip) !== undefined;
  }

  private isKnown(address: Address): boolean {
    const anyPort: Target = { ...address, port: 0, protocol: 'TCP' };
    return this.isPod(address) || this.parts.routing?.route(this.pod, anyPort)?.isComplete === true;
  }

  private allows(target: Target): boolean {
    return target.ip === this.pod.ip || this.parts.routing?.allows(this.pod, target) !== false;
  }

  private lacksDns(host: string): boolean {
    return !this.isOwn(host) && !ipv4.test(host) && (this.hasFault('dns-error') || this.hasFault('cut'));
  }

  private isOwn(host: string): boolean {
    return loopback.has(host) || host === this.pod.hostname || host === this.pod.ip;
  }

  private hasFault(kind: 'cut' | 'dns-error'): boolean {
    return this.faults?.has(this.pod.sandboxId ?? '', kind) === true;
  }
}

function peerAt(pod: SimulatedPod, port: number): Peer {
  const { dial } = pod;
  if (dial === undefined) return { pod, port };
  return { pod, port, dial: (host, signal) => dial(port, signal, loopback.has(host) ? 'loopback' : 'podIp') };
}
