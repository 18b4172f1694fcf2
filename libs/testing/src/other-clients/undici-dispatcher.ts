/** The parts of undici's `Dispatcher` contract that its `fetch` uses. */
interface DispatchOptions {
  readonly origin: string;
  readonly path: string;
  readonly method: string;
  readonly headers: Record<string, string>;
  readonly body: AsyncIterable<Uint8Array> | null;
}

interface DispatchHandler {
  onRequestStart(controller: object): void;
  onResponseStart(controller: object, status: number, headers: Record<string, string>, statusText: string): void;
  onResponseData(controller: object, chunk: Uint8Array): void;
  onResponseEnd(controller: object): void;
  onResponseError(controller: object, error: unknown): void;
}

type Fetch = (url: string, init: RequestInit) => Promise<Response>;

/** Hands the requests of undici's `fetch` to another one. Responses are buffered where their reader is slow. */
export function dispatcherOf(fetch: Fetch): object {
  return {
    dispatch(options: DispatchOptions, handler: DispatchHandler): boolean {
      const aborting = new AbortController();
      const controller = {
        rawHeaders: [] as Buffer[],
        abort: (reason: unknown) => aborting.abort(reason),
        get aborted() {
          return aborting.signal.aborted;
        },
        pause: () => undefined,
        resume: () => undefined,
      };
      const exchange = async (): Promise<void> => {
        const { origin, path, method, headers } = options;
        const parts = await Array.fromAsync(options.body ?? []);
        const body = parts.length > 0 ? Buffer.concat(parts) : null;
        const response = await fetch(origin + path, { method, headers, body, signal: aborting.signal });
        controller.rawHeaders = [...response.headers].flat().map((text) => Buffer.from(text));
        handler.onResponseStart(controller, response.status, Object.fromEntries(response.headers), '');
        for await (const chunk of response.body ?? []) handler.onResponseData(controller, chunk);
        handler.onResponseEnd(controller);
      };
      handler.onRequestStart(controller);
      exchange().catch((error: unknown) => handler.onResponseError(controller, error));
      return true;
    },
  };
}
