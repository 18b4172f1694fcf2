import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders, type RequestListener, type Server } from 'node:http';
import { createServer as createSecureServer, type ServerOptions } from 'node:https';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';

export interface Received {
  readonly path: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

export interface Reply {
  /** Default 200. */
  readonly status?: number;
  readonly headers?: Record<string, string>;
  readonly body?: string | Uint8Array;
}

/** A destination's server on loopback. */
export class Receiver {
  private readonly server: Server;
  private port = 0;

  constructor(
    public respond: (request: Received) => Reply,
    private readonly tls?: ServerOptions,
  ) {
    const listener: RequestListener = async (request, response) => {
      const sent = await buffer(request).catch(() => undefined);
      if (!sent) return;
      const {
        status = 200,
        headers,
        body,
      } = this.respond({ path: request.url ?? '', headers: request.headers, body: sent });
      response.writeHead(status, headers).end(body);
    };
    this.server = tls ? createSecureServer(tls, listener) : createServer(listener);
  }

  get url(): string {
    return `${this.tls ? 'https' : 'http'}://127.0.0.1:${this.port}`;
  }

  /** On the same port each time. */
  async start(): Promise<this> {
    await once(this.server.listen(this.port, '127.0.0.1'), 'listening');
    this.port = (this.server.address() as AddressInfo).port;
    return this;
  }

  async stop(): Promise<void> {
    const closed = new Promise((resolve) => this.server.close(resolve));
    this.server.closeAllConnections();
    await closed;
  }
}

export interface BulkDocument {
  readonly '@timestamp': string;
  readonly cluster_time?: string;
  readonly message: string;
  readonly json?: Record<string, unknown>;
  readonly orrery_service?: string;
  readonly kubernetes: { readonly labels?: Record<string, string>; readonly [field: string]: unknown };
}

/** The bulk API's `create`. */
export class BulkIndex {
  /** By `INDEX/ID`. */
  readonly documents = new Map<string, BulkDocument>();
  conflicts = 0;
  /** The status and error type with which a document fails. 201 puts it into the failure store. */
  failureOf: (document: BulkDocument) => [number, string] | undefined = () => undefined;

  readonly respond = ({ path, body }: Received): Reply => {
    if (!path.includes('/_bulk')) return {};
    const lines = body.toString().trimEnd().split('\n');
    const items = [];
    for (let at = 0; at < lines.length; at += 2) {
      const { _index, _id } = JSON.parse(lines[at] as string).create;
      items.push({ create: this.create(`${_index}/${_id}`, JSON.parse(lines[at + 1] as string)) });
    }
    return { body: JSON.stringify({ errors: items.some(({ create }) => create.error), items }) };
  };

  private create(
    key: string,
    document: BulkDocument,
  ): { status: number; error?: { type: string }; failure_store?: string } {
    const isKnown = this.documents.has(key);
    if (isKnown) this.conflicts += 1;
    const failure = isKnown ? ([409, 'version_conflict_engine_exception'] as const) : this.failureOf(document);
    if (failure?.[0] === 201) return { status: 201, failure_store: 'used' };
    if (failure) return { status: failure[0], error: { type: failure[1] } };
    this.documents.set(key, document);
    return { status: 201 };
  }
}
