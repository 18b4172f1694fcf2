import type { Server } from 'node:http';
import { type Eventually, errorMessage } from '@orrery/runtime';
import { createHealthServer } from '@orrery/runtime/http';

export const metricsMediaType = 'text/plain; version=0.0.4; charset=utf-8';

interface TextPage {
  readonly status: number;
  readonly text: string;
  readonly mediaType?: string;
}

/** Serves probes and metrics over plain HTTP, without authentication. A path without a page gets 404, and a page that throws gets 503. */
export function textServer(pageAt: (path: string, query: URLSearchParams) => Eventually<TextPage | undefined>): Server {
  return createHealthServer(async ({ url = '' }, response) => {
    const send = ({ status, text, mediaType = 'text/plain; charset=utf-8' }: TextPage) =>
      response.writeHead(status, { 'content-type': mediaType }).end(text);
    const [path = '', query] = url.split('?');
    try {
      send((await pageAt(path, new URLSearchParams(query))) ?? { status: 404, text: 'not found\n' });
    } catch (error) {
      send({ status: 503, text: `${errorMessage(error)}\n` });
    }
  });
}
