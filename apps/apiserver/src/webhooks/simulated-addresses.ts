import { type Cidr, type Endpoint, type Node, offsetInCidr, type Pod, parseCidrs, podAddress } from '@orrery/api';
import { importTimeOf } from '@orrery/api/simulation';
import type { LocalPodAccess } from '@orrery/service';
import type { ObjectCache } from '../cache/object-cache.ts';

/** How simulated nodes begin their `containerRuntimeVersion`. */
const simulatedRuntime = 'orrery-simulated://';

/** What the configuration says of a cluster whose containers are simulated. */
export interface SimulatedAddressesConfig {
  readonly simulatedPodCidr?: string;
  readonly advertiseAddress: string;
  readonly localPods?: LocalPodAccess;
}

/**
 * Tells the addresses that simulated pods have in the API, and nowhere else. The machine would send packets for them out by its default route, or to
 * the pods of another cluster.
 */
export class SimulatedAddresses {
  /** `undefined`: all pods are real. */
  private readonly podCidrs: readonly Cidr[] | undefined;
  private readonly advertiseAddress: string;
  readonly localPods: LocalPodAccess | undefined;

  constructor(
    private readonly cache: ObjectCache,
    { simulatedPodCidr, advertiseAddress, localPods }: SimulatedAddressesConfig,
  ) {
    this.podCidrs = simulatedPodCidr === undefined ? undefined : parseCidrs(simulatedPodCidr);
    this.advertiseAddress = advertiseAddress;
    this.localPods = localPods;
  }

  get hasSimulatedPods(): boolean {
    return this.podCidrs !== undefined;
  }

  /** Whether the address in a pod's status is simulated. One outside of the range was written by hand, and is real, unless it was imported. */
  isOfPod(ip: string): boolean {
    if (this.podCidrs === undefined) return false;
    return this.podCidrs.some((cidr) => offsetInCidr(cidr, ip) !== undefined) || this.isImported;
  }

  /**
   * Whether the address of an endpoint is simulated. One that a user has written by hand may be real although it lies in the range, because this
   * machine can itself be a pod of another cluster. It is simulated where a simulated pod has the same, or where the API server is said to be.
   */
  isOfEndpoint(ip: string, targetRef: Endpoint['targetRef']): boolean {
    if (this.podCidrs === undefined) return false;
    if (ip === this.advertiseAddress || this.isImported) return true;
    return this.isOfPod(ip) && (targetRef?.kind === 'Pod' || this.hasPod(ip));
  }

  /**
   * Whether no kubelet of this cluster listens at a node's address. The kubelet of a simulated node names its port if it listens; at the usual port
   * may be another cluster's. A node may also still have its address from a time when this cluster had real containers.
   */
  isOfKubelet(ip: string, { status: { daemonEndpoints, nodeInfo } }: Node): boolean {
    if (this.podCidrs === undefined) return false;
    const listens = Boolean(daemonEndpoints?.kubeletEndpoint?.Port);
    const isSimulated = nodeInfo?.containerRuntimeVersion?.startsWith(simulatedRuntime) ?? false;
    return ip === this.advertiseAddress || (isSimulated && !listens);
  }

  /** The addresses in such a cluster are those of the original, which must get no requests. */
  private get isImported(): boolean {
    const nodes = this.cache.resource('', 'nodes').range('');
    return nodes.some(({ object }) => importTimeOf(object as Node) !== undefined);
  }

  private hasPod(ip: string): boolean {
    const pods = this.cache.resource('', 'pods').range('/registry/core/pods/');
    return pods.some(({ object }) => podAddress(object as Pod, ip.includes(':') ? 'IPv6' : 'IPv4') === ip);
  }
}
