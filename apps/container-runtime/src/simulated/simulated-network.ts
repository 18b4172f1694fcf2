import type { Duplex } from 'node:stream';
import { findHttpResponse, type HttpRequest, type HttpResponse } from '@orrery/api/simulation';

/** A pod as others reach it. */
export interface SimulatedPod {
  readonly hostname: string;
  readonly uid?: string | undefined;
  /** Whether its containers run and are ready to serve. */
  answers(): boolean;
  /** Whether only one of its containers runs. */
  hasOneProcess?(): boolean;
  /** The responses that rules prescribe. */
  readonly httpRules?: readonly HttpResponse[];
  /** Opens a real TCP connection. Only a pod that runs a local binary has it. */
  readonly dial?: ((port: number, signal?: AbortSignal, to?: 'podIp' | 'loopback') => Promise<Duplex>) | undefined;
}

/** Which simulated pod has which address. One for all simulated nodes of a process, shared with who probes them. */
export class SimulatedNetwork {
  private readonly pods = new Map<string, SimulatedPod>();
  /** Whether a pod that runs a local binary has ever joined. */
  hasLocalPods = false;

  join(ip: string, pod: SimulatedPod): void {
    this.pods.set(ip, pod);
    this.hasLocalPods ||= 'dial' in pod;
  }

  leave(ip: string): void {
    this.pods.delete(ip);
  }

  find(ip: string): SimulatedPod | undefined {
    return this.pods.get(ip);
  }

  /** The sandbox at `ip`, or else the newest one of the pod. */
  sandboxOf(ip: string, podUid: string | undefined): { ip: string; pod: SimulatedPod } | undefined {
    const pod = this.pods.get(ip);
    if (pod) return { ip, pod };
    const found = podUid ? [...this.pods].findLast(([, { uid }]) => uid === podUid) : undefined;
    return found && { ip: found[0], pod: found[1] };
  }
}

/** What a pod responds: as a rule says, else with its name. */
export function responseOf(
  pod: SimulatedPod,
  request: HttpRequest,
): { status: number; contentType: string; body: string; isScripted: boolean } {
  const scripted = findHttpResponse(pod.httpRules ?? [], request);
  const { status = 200, contentType = 'text/plain', body = '' } = scripted ?? { body: `${pod.hostname}\n` };
  return { status, contentType, body, isScripted: scripted !== undefined };
}

interface ProbeRequest {
  readonly host: string;
  readonly port: number;
  /** A pod on the host's network is also reached on loopback. */
  readonly target?: { readonly hostNetworkIp?: string };
}

/** How a probe reaches a simulated pod: every port and path answers while the pod does. */
export interface SimulatedProbeNetwork {
  /** Rejects as an HTTP client does where nothing listens. */
  http(request: ProbeRequest & { path?: string }): Promise<{ status: number; body: string }>;
  /** Rejects where nothing listens. */
  tcp(request: ProbeRequest): Promise<void>;
}

export function simulatedProbeNetwork(network: SimulatedNetwork): SimulatedProbeNetwork {
  const reach = ({ host, port, target }: ProbeRequest): SimulatedPod => {
    const isLoopback = /^(localhost|127\.[\d.]+|::1)$/.test(host);
    const pod = network.find((isLoopback && target?.hostNetworkIp) || host);
    if (!pod?.answers()) throw new ConnectionRefusedError(host, port);
    return pod;
  };
  return {
    http: async (request) => {
      const { port, path = '/' } = request;
      const { status, body } = responseOf(reach(request), { method: 'GET', port, path });
      return { status, body };
    },
    tcp: async (request) => {
      reach(request);
    },
  };
}

/** Nothing listens there. Worded as Go's dialer does, because probe events quote it. */
export class ConnectionRefusedError extends Error {
  override readonly name = 'ConnectionRefusedError';
  readonly code = 'ECONNREFUSED';
  constructor(
    readonly host: string,
    readonly port: number,
  ) {
    super(`dial tcp ${host}:${port}: connect: connection refused`);
  }
}
