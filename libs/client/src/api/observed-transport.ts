import type { ApiTransport, ApiTransportRequest } from './api-transport.ts';

/** Told of each request that is sent, repeated ones included; the result is called with the status of its answer, or `undefined` where none came. */
export type ApiObserver = (method: ApiTransportRequest['method'], host: string) => (status: number | undefined) => void;

/** The same transport, with somebody who counts. */
export function observedTransport(transport: ApiTransport, observer: ApiObserver): ApiTransport {
  const { host = 'apiserver' } = transport;
  const observed = <T extends { readonly status: number }>(
    { method }: ApiTransportRequest,
    send: () => Promise<T>,
  ): Promise<T> => {
    const ended = observer(method, host);
    const response = send();
    response.then(
      ({ status }) => ended(status),
      () => ended(undefined),
    );
    return response;
  };
  return {
    host,
    send: (request, options) => observed(request, () => transport.send(request, options)),
    ...(transport.open && {
      open: (request, options) =>
        observed(request, () => (transport.open as NonNullable<ApiTransport['open']>)(request, options)),
    }),
  };
}
