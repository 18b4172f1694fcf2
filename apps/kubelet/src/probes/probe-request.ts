import type { Container, HTTPGetAction, Pod } from '@orrery/api/objects';
import type { Milliseconds } from '@orrery/runtime';
import type { HttpProbe, ProbeTarget } from './probe-network.ts';

export interface RequestTarget {
  readonly pod: Pod;
  readonly container: Container;
  readonly containerId: string;
  readonly podIp: string;
  readonly timeoutMs: Milliseconds;
}

/** The request that an `httpGet` action means. Throws where its port has no number. */
export function httpProbe(action: HTTPGetAction, target: RequestTarget, userAgent: string): HttpProbe {
  const headers = (action.httpHeaders ?? []).map(({ name, value }) => ({ name, value }));
  const has = (wanted: string) => headers.some(({ name }) => name.toLowerCase() === wanted);
  if (!has('user-agent')) headers.push({ name: 'User-Agent', value: userAgent });
  if (!has('accept')) headers.push({ name: 'Accept', value: '*/*' });
  const path = action.path ?? '/';
  return {
    target: probeTarget(target),
    scheme: action.scheme === 'HTTPS' ? 'HTTPS' : 'HTTP',
    host: action.host || target.podIp,
    port: portNumber(action.port, target.container),
    path: path.startsWith('/') ? path : `/${path}`,
    headers,
    timeoutMs: target.timeoutMs,
  };
}

export function probeTarget({ pod, container, containerId, podIp }: RequestTarget): ProbeTarget {
  const onHost = pod.spec.hostNetwork && { hostNetworkIp: podIp };
  return { podUid: pod.metadata.uid, containerName: container.name, containerId, ...onHost };
}

/** Worded as upstream's Events have it. */
export class UnknownPortError extends Error {
  override readonly name = 'UnknownPortError';
}

/** A port's number, given by number or by the name of one of the container's ports. */
export function portNumber(port: number | string, container: Container): number {
  if (typeof port === 'number') return port;
  const named = container.ports?.find(({ name }) => name === port)?.containerPort;
  if (named === undefined) throw new UnknownPortError(`strconv.Atoi: parsing ${JSON.stringify(port)}: invalid syntax`);
  return named;
}
