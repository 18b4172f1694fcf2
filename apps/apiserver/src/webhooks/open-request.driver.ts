import { type ClientRequest, request as httpRequest } from 'node:http';
import { request as httpsRequest, type RequestOptions } from 'node:https';
import { responseHeaderBytesMax } from '@orrery/runtime/http';
import type { Authority } from './service-resolver.ts';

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
 * none is tried to a simulated address. Throws `NoRouteError` instead.
 */
export function openRequest(
  { host, port, simulated }: Authority,
  options: RequestOptions & { readonly secure: boolean },
): ClientRequest {
  if (simulated) throw new NoRouteError(host, port);
  const { secure, ...rest } = options;
  return (secure ? httpsRequest : httpRequest)({ maxHeaderSize: responseHeaderBytesMax, ...rest, host, port });
}
