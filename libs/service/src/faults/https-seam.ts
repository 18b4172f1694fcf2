import { type ApiStreamOptions, type ApiTransport, type ApiTransportRequest, wholeAnswer } from '@orrery/client';
import type { HttpsFaults } from './https-faults.ts';

/** The place where faults enter a service's requests over HTTPS. `active` is `undefined` without a fault. */
export function httpsSeam(https: Required<ApiTransport>, active: () => HttpsFaults | undefined): ApiTransport {
  const open = (request: ApiTransportRequest, options?: ApiStreamOptions) =>
    active()?.open(request, (own) => https.open(request, own), options) ?? https.open(request, options);

  /** A watch begins long before a fault does, so each piece is looked at when it comes. */
  async function* watched(path: string, body: AsyncIterable<Uint8Array>, signal: AbortSignal, end: () => void) {
    const pieces = body[Symbol.asyncIterator]();
    let isBetweenEvents = true;
    try {
      for (let next = await pieces.next(); !next.done; next = await pieces.next()) {
        const faults = active();
        if (faults && isBetweenEvents) return yield* faults.watch(path, next.value, pieces, signal);
        yield next.value;
        isBetweenEvents = next.value.at(-1) === 0x0a;
      }
    } finally {
      // A read ahead may wait for the next event.
      end();
      pieces.return?.().catch(() => undefined);
    }
  }

  return {
    host: https.host,
    send: (request, options) => (active() ? open(request).then(wholeAnswer) : https.send(request, options)),
    open: async (request, options) => {
      if (options?.silenceMaxMs === undefined) return open(request, options);
      const over = new AbortController();
      const signal = options.signal ? AbortSignal.any([options.signal, over.signal]) : over.signal;
      const response = await open(request, { ...options, signal });
      return response.status === 200
        ? { ...response, body: watched(request.path, response.body, signal, () => over.abort()) }
        : response;
    },
  };
}
