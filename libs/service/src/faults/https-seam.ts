import { type ApiStreamOptions, type ApiTransport, type ApiTransportRequest, wholeAnswer } from '@orrery/client';
import type { HttpsFaults } from './https-faults.ts';

/** The place where faults enter a service's requests over HTTPS. `active` is `undefined` without a fault. */
export function httpsSeam(
  https: Required<ApiTransport>,
  active: () => HttpsFaults | undefined,
  onRequest: () => void,
): ApiTransport {
  const open = (request: ApiTransportRequest, options?: ApiStreamOptions) =>
    active()?.open(request, (own) => https.open(request, own), options) ?? https.open(request, options);

  /** A watch begins long before a fault does, so each piece is looked at when it comes. */
  async function* watched(path: string, body: AsyncIterable<Uint8Array>, signal = new AbortController().signal) {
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
      // Not awaited: it may stand behind a read ahead, which ends with the next event or bookmark.
      pieces.return?.().catch(() => undefined);
    }
  }

  return {
    host: https.host,
    send: (request, options) => {
      onRequest();
      return active() ? open(request).then(wholeAnswer) : https.send(request, options);
    },
    open: async (request, options) => {
      onRequest();
      const response = await open(request, options);
      if (options?.silenceMaxMs === undefined || response.status !== 200) return response;
      return { ...response, body: watched(request.path, response.body, options.signal) };
    },
  };
}
