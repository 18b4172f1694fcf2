import type { Duplex } from 'node:stream';
import type { Client, ClusterRouting, Target } from './cluster-routing.ts';
import type { SimulatedFaults } from './simulated-faults.ts';
import type { SimulatedNetwork, SimulatedPod } from './simulated-network.ts';

/** A pod that accepts a connection, and the port on which it does. */
export interface Peer {
  readonly pod: SimulatedPod;
  readonly port: number;
  /** Where a local binary decides whether it accepts: opens the real connection. `host` is the name that the client used. */
  readonly dial?: (host: string, signal: AbortSignal) => Promise<Duplex>;
}

const loopback = new Set(['localhost', '127.0.0.1', '0.0.0.0', '[::1]']);
const ipv4 = /^\d+(\.\d+){3}$/;
/** Stands for an endpoint that a restore has not set up again yet. */
const resuming: SimulatedPod = { hostname: '', answers: () => true };

/** The simulated network as one container has it: names of Services, and addresses that answer. */
export class PodNetworkView {
  /** Its script catches up after a restore, as those of its peers may. */
  isReplaying = false;

  /** `routing`: `undefined` where the runtime is a process of its own and knows no Service or policy. */
  constructor(
    private readonly network: SimulatedNetwork,
    private readonly pod: Client & { readonly hostname: string; readonly sandboxId?: string },
    private readonly routing: ClusterRouting | undefined,
    private readonly faults?: SimulatedFaults,
  ) {}

  get ip(): string {
    return this.pod.ip;
  }

  /** Comes before the other calls for this host. */
  async prepare(host: string): Promise<void> {
    if (!this.isOwn(host)) await this.routing?.synced();
  }

  /** Empty where the name does not resolve. */
  resolve(host: string): readonly string[] {
    const found = this.lookUp(host);
    const needsDns = !this.isOwn(host) && !ipv4.test(host);
    return found === 'foreign' || (needsDns && (this.hasFault('dns-error') || this.hasFault('cut'))) ? [] : found;
  }

  /** Who accepts a connection to an address, a pod's own or a Service's; `undefined`: nobody does. */
  connect(address: string, port: number, protocol: Target['protocol'] = 'TCP'): Peer | undefined {
    if (this.hasFault('cut')) return undefined;
    for (const target of this.targets({ ip: address, port, protocol })) {
      if (!this.allows(target)) continue;
      const pod = this.network.find(target.ip);
      if (pod?.answers()) return peerAt(pod, target.port);
      if (this.isReplaying && !pod?.dial) return peerAt(resuming, target.port);
    }
    return undefined;
  }

  /** Whether a NetworkPolicy drops the connection's packets. */
  isDropped(address: string, port: number): boolean {
    const targets = this.targets({ ip: address, port, protocol: 'TCP' });
    return targets.length > 0 && !targets.some((target) => this.allows(target));
  }

  /** Whether a connection leads to a local binary, or would if its pod were ready. */
  isLocal(host: string, port: number): boolean {
    const [address = ''] = this.resolve(host);
    const peer = this.connect(address, port);
    if (peer) return peer.dial !== undefined;
    const members = this.isOwn(host) ? [] : (this.routing?.members(this.pod, host) ?? []);
    return [address, ...members].some((ip) => this.network.find(ip)?.dial !== undefined);
  }

  /** False for hosts whose state is not known here: those outside of the cluster, the nodes, and Services without a selector, such as the API's. */
  isSimulated(host: string): boolean {
    const found = this.lookUp(host);
    if (found === 'foreign') return false;
    const [ip] = found;
    if (ip === undefined || this.network.find(ip)) return true;
    return this.routing?.route(this.pod, { ip, port: 0, protocol: 'TCP' })?.isComplete === true;
  }

  private lookUp(host: string): readonly string[] | 'foreign' {
    if (this.isOwn(host)) return [this.pod.ip];
    return ipv4.test(host) ? [host] : (this.routing?.lookUp(this.pod, host) ?? 'foreign');
  }

  private targets(target: Target): readonly Target[] {
    return this.network.find(target.ip) ? [target] : (this.routing?.route(this.pod, target)?.endpoints ?? []);
  }

  private allows(target: Target): boolean {
    return target.ip === this.pod.ip || this.routing?.allows(this.pod, target) !== false;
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
