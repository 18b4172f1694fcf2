import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';
import type { Socket } from 'node:net';
import { connectIn, type Milliseconds } from '@orrery/runtime';

const redirectsMax = 10;
/** Manifests and tokens. */
const documentBytesMax = 4 * 1024 * 1024;

export interface RegistryRequest {
  readonly headers: Readonly<Record<string, string>>;
  /** Makes it a POST. */
  readonly form?: URLSearchParams;
}

/** HTTP as registries need it: through the proxy that the environment names, with redirects, and with an end to silence. */
export class RegistryHttp {
  /** `nodeNetwork`: file of the node's network namespace, where that is not the machine's. */
  constructor(
    private readonly silenceMax: Milliseconds,
    private readonly environment: NodeJS.ProcessEnv,
    private readonly nodeNetwork?: string,
  ) {}

  /** Credentials follow a redirect only within their origin. */
  async send(first: URL, { headers, form }: RegistryRequest): Promise<IncomingMessage> {
    const { authorization: _, ...anonymous } = headers;
    for (let url = first, count = 0; count <= redirectsMax; count++) {
      const response = await this.sendOnce(url, url.origin === first.origin ? headers : anonymous, form);
      const {
        statusCode = 0,
        headers: { location },
      } = response;
      if (form || !location || statusCode < 300 || statusCode > 399) return response;
      response.destroy();
      url = new URL(location, url);
    }
    throw new Error(`stopped after ${redirectsMax} redirects`);
  }

  private async sendOnce(
    url: URL,
    headers: RegistryRequest['headers'],
    form?: URLSearchParams,
  ): Promise<IncomingMessage> {
    const protocol = url.protocol === 'http:' ? http : https;
    const options = { timeout: this.silenceMax, proxyEnv: isLoopback(url.hostname) ? {} : this.environment };
    const onNode = await this.connectOnNode(url);
    return new Promise((resolve, reject) => {
      let answer: IncomingMessage | undefined;
      const request = protocol.request(url, {
        method: form ? 'POST' : 'GET',
        headers,
        timeout: this.silenceMax,
        ...(onNode ? { createConnection: () => onNode } : { agent: new protocol.Agent(options) }),
      });
      request.on('response', (response) => {
        answer = response;
        resolve(response);
      });
      request.on('timeout', () => (answer ?? request).destroy(new Error(`no progress in ${this.silenceMax / 1000}s`)));
      request.on('error', reject).end(form?.toString());
    });
  }

  /** `localhost` is first the node, where a pod with `hostNetwork` may be the registry, and then the machine. */
  private async connectOnNode({ protocol, hostname, port }: URL): Promise<Socket | undefined> {
    if (!this.nodeNetwork || protocol !== 'http:' || !isLoopback(hostname)) return undefined;
    const host = hostname.replace(/^\[|\]$/g, '');
    return connectIn(this.nodeNetwork, host, Number(port || 80), this.silenceMax).catch(() => undefined);
  }
}

export function isLoopback(hostname: string): boolean {
  return /^(localhost|127(\.\d+){3}|\[::1\])$/.test(hostname);
}

export async function readDocument(response: IncomingMessage): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size > documentBytesMax) throw new Error(`the answer is longer than ${documentBytesMax} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
