import { readFile } from 'node:fs/promises';
import { decodeText, type Host, type Milliseconds, withDeadline } from '@orrery/runtime';
import { HttpConnections, retryAfterDelay, sendRequest } from '@orrery/runtime/http';
import type { Endpoint, EndpointRequest, EndpointResponse } from './endpoint.ts';
import type { HttpTarget } from './http-target.ts';

const requestTimeout: Milliseconds = 60_000;
const responseBytesMax = 8 * 2 ** 20;

/** Redirects are not followed: they would take the credentials elsewhere. */
export class HttpEndpoint implements Endpoint {
  private readonly connections = new HttpConnections({ keepAlive: true });

  constructor(
    private readonly target: HttpTarget,
    private readonly host: Pick<Host, 'timers'>,
  ) {}

  async request(
    { method = 'POST', path, query = {}, contentType, body }: EndpointRequest,
    canceled: AbortSignal,
  ): Promise<EndpointResponse> {
    const { caFile, certFile, keyFile, headers: own } = this.target;
    const url = new URL(this.target.url);
    if (!url.pathname.endsWith(path)) url.pathname = url.pathname.replace(/\/$/, '') + path;
    for (const [name, value] of Object.entries(query)) url.searchParams.set(name, value);
    const [ca, cert, key] = await Promise.all([caFile, certFile, keyFile].map(textOf));
    const headers = { ...(await this.authorization()), ...own, 'content-type': contentType };
    const exchange = async (signal: AbortSignal) => {
      const response = await sendRequest(
        () => this.connections.request(url, { method, headers, ca, cert, key, signal }),
        body,
      );
      const retryAfterMs = retryAfterDelay(response.headers['retry-after']);
      return { status: response.statusCode ?? 0, body: await bytesOf(response), retryAfterMs };
    };
    return withDeadline(this.host.timers, requestTimeout, exchange, canceled);
  }

  close(): void {
    this.connections.close();
  }

  private async authorization(): Promise<{ authorization?: string }> {
    const { username, password, passwordFile, bearerTokenFile } = this.target;
    if (bearerTokenFile) return { authorization: `Bearer ${await textOf(bearerTokenFile)}` };
    if (username === undefined) return {};
    const credentials = `${username}:${password ?? (await textOf(passwordFile))}`;
    return { authorization: `Basic ${Buffer.from(credentials).toString('base64')}` };
  }
}

async function textOf(file: string | undefined): Promise<string | undefined> {
  return file === undefined ? undefined : decodeText(await readFile(file)).trim();
}

async function bytesOf(response: AsyncIterable<Buffer>): Promise<Buffer> {
  const pieces: Buffer[] = [];
  let size = 0;
  for await (const piece of response) {
    size += piece.length;
    if (size > responseBytesMax) throw new Error(`the response is larger than ${responseBytesMax} bytes`);
    pieces.push(piece);
  }
  return Buffer.concat(pieces, size);
}
