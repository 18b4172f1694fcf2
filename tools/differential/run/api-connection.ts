import type { IncomingMessage } from 'node:http';
import { Agent, request } from 'node:https';
import type { ClusterAccess } from '@orrery/client';
import { errorMessage } from '@orrery/runtime';

const responseTimeoutMs = 70_000;

export interface ApiRequest {
  /** Default GET. */
  readonly method?: string;
  /** With the query. */
  readonly path: string;
  /** Strings and bytes are sent as they are, other values as JSON. */
  readonly body?: unknown;
  /** Default `application/json`. */
  readonly contentType?: string;
  /** Lower-case names. Values are sent as UTF-8. */
  readonly headers?: Readonly<Record<string, string>>;
}

export interface ApiResponse {
  /** 0: the connection broke or the response was malformed; `text` then has the error. */
  readonly code: number;
  /** Values are read as UTF-8. */
  readonly headers: Readonly<Record<string, readonly string[]>>;
  readonly text: string;
  /** `undefined` unless `text` is JSON. */
  readonly body: unknown;
}

export const patchTypes = {
  json: 'application/json-patch+json',
  merge: 'application/merge-patch+json',
  strategic: 'application/strategic-merge-patch+json',
  apply: 'application/apply-patch+yaml',
} as const;

/** HTTPS without a client library, which would correct or hide the mistakes. */
export class ApiConnection {
  private readonly agent: Agent;
  private readonly server: string;

  constructor({ server, certificateAuthority: ca, clientCertificate: cert, clientKey: key }: ClusterAccess) {
    this.server = server;
    this.agent = new Agent({ keepAlive: true, ca, cert, key });
  }

  async send(sent: ApiRequest): Promise<ApiResponse> {
    const pending = this.open(sent);
    try {
      const response = await pending;
      const text = Buffer.concat(await response.toArray()).toString();
      const headers = Object.entries(response.headersDistinct).map(([name, values = []]) => [
        name,
        values.map((value) => Buffer.from(value, 'latin1').toString()),
      ]);
      return { code: response.statusCode ?? 0, headers: Object.fromEntries(headers), text, body: parsedJson(text) };
    } catch (error) {
      return { code: 0, headers: {}, text: errorMessage(error), body: undefined };
    }
  }

  /** Resolves with the response's headers, as a watch needs. Throws at once for a request that Node cannot send. */
  open({
    method = 'GET',
    path,
    body,
    contentType = 'application/json',
    headers = {},
  }: ApiRequest): Promise<IncomingMessage> {
    const bytes = body === undefined || body instanceof Uint8Array ? body : Buffer.from(bodyText(body));
    const sent = request(this.server, {
      method,
      path,
      agent: this.agent,
      timeout: responseTimeoutMs,
      maxHeaderSize: 2 ** 20,
    });
    sent.setHeader('user-agent', 'differential');
    if (bytes) sent.setHeader('content-type', contentType).setHeader('content-length', bytes.length);
    for (const [name, value] of Object.entries(headers)) sent.setHeader(name, Buffer.from(value).toString('latin1'));
    return new Promise((resolve, reject) => {
      sent.on('response', resolve).on('error', reject);
      sent.on('timeout', () => sent.destroy(new Error('timeout'))).end(bytes);
    });
  }

  close(): void {
    this.agent.destroy();
  }
}

export function bodyText(body: unknown): string {
  return typeof body === 'string' ? body : (JSON.stringify(body) ?? '');
}

/** A value that `JSON.stringify` writes exactly as `text`, such as `2.0` or an integer beyond 53 bits. */
export const { rawJSON: rawJson, isRawJSON: isRawJson } = JSON;

/** Integers beyond 53 bits become `rawJson`. */
export function parsedJson(text: string): unknown {
  const exact = (_key: string, value: unknown, { source = '' } = {}) =>
    /^-?\d+$/.test(source) && !Number.isSafeInteger(value) ? rawJson(source) : value;
  try {
    return JSON.parse(text, /\d{16}/.test(text) ? exact : undefined);
  } catch {
    return undefined;
  }
}
