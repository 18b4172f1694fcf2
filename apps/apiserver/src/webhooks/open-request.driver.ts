import { type ClientRequest, request as httpRequest } from 'node:http';
import { request as httpsRequest, type RequestOptions } from 'node:https';
import type { Socket } from 'node:net';
import type { Milliseconds } from '@orrery/runtime';
import { goClientOptions, HttpConnections } from '@orrery/runtime/http';
import type { Authority } from './service-resolver.ts';

const dialTimeout: Milliseconds = 10_000;

/** Nothing leads to the address. Has the fields of the error that the operating system's refusal becomes. */
export class NoRouteError extends Error {
  override readonly name = 'NoRouteError';
  readonly code = 'EHOSTUNREACH';

  constructor(
    readonly address: string,
    readonly port: number,
  ) {
    super(`connect EHOSTUNREACH ${address}:${port}`);
  }
}

/**
 * Begins a request to a server that the API names: a pod, an endpoint, a kubelet, a webhook's URL. All connections to them are made here, so that
 * none is tried to a simulated address. Throws `NoRouteError` instead. An `agent` for a local pod must be one of `HttpConnections`.
 */
export function openRequest(
  { host, port, simulated, connect }: Authority,
  options: RequestOptions & { readonly secure: boolean },
): ClientRequest {
  if (simulated && !connect) throw new NoRouteError(host, port);
  const { secure, ...rest } = options;
  const local = connect && dialedBy(connect, options);
  return (secure ? httpsRequest : httpRequest)({
    ...goClientOptions,
    ...rest,
    ...local,
    host,
    port,
  });
}

function dialedBy(
  connect: NonNullable<Authority['connect']>,
  { agent, secure, signal }: Parameters<typeof openRequest>[1],
) {
  const dial = async () => {
    const late = AbortSignal.timeout(dialTimeout);
    try {
      return (await connect(signal ? AbortSignal.any([late, signal]) : late)) as Socket;
    } catch (cause) {
      throw late.aborted ? new Error('dial tcp: i/o timeout', { cause }) : cause;
    }
  };
  return { dial, agent: agent || new HttpConnections()[secure ? 'secureAgent' : 'plainAgent'] };
}
