import { once } from 'node:events';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { CertificateAuthority } from '@orrery/certificates';
import type { JsonRecord } from '../../run/json-path.ts';

export interface Review {
  readonly apiVersion: string;
  readonly kind: string;
  readonly request: JsonRecord;
}

export interface Reply {
  /** A string is sent as it is, another value as JSON. */
  readonly body: unknown;
  /** Default 200. */
  readonly code?: number;
  /** Default `application/json`; `''` sends none. */
  readonly contentType?: string;
}

/** `hook` is the URL's path, without its slash. */
export type Responder = (review: Review, hook: string) => Reply;

/** A well-formed review around `response`, which allows the request unless it says otherwise. */
export function reply({ apiVersion, kind, request }: Review, response: JsonRecord = {}): { body: JsonRecord } {
  return { body: { apiVersion, kind, response: { uid: request.uid, allowed: true, ...response } } };
}

/** A string is encoded as it is. */
export function patchResponse(patch: unknown): JsonRecord {
  const text = typeof patch === 'string' ? patch : JSON.stringify(patch);
  return { patchType: 'JSONPatch', patch: Buffer.from(text).toString('base64') };
}

/** A user's webhooks, on a loopback port. */
export class WebhookStub {
  respond: Responder = (review) => reply(review);
  private server: Server | undefined;
  private caBundle = '';

  /** Listens from the first call on. */
  async clientConfig(hook: string): Promise<JsonRecord> {
    this.server ??= await this.listen();
    return { url: `https://127.0.0.1:${(this.server.address() as AddressInfo).port}/${hook}`, caBundle: this.caBundle };
  }

  close(): void {
    this.server?.close().closeAllConnections();
  }

  private async listen(): Promise<Server> {
    const authority = await CertificateAuthority.create('webhooks');
    const { certificate: cert, key } = await authority.issue({ commonName: 'webhook', names: ['127.0.0.1'] });
    this.caBundle = Buffer.from(authority.keyPair.certificate).toString('base64');
    const server = createServer({ cert, key, keepAliveTimeout: 0 }, async (request, response) => {
      const review = JSON.parse(Buffer.concat(await request.toArray()).toString());
      const hook = /[\w-]+/.exec(request.url ?? '')?.[0] ?? '';
      const sent: Reply =
        hook === 'probe'
          ? reply(review, { allowed: false, status: { message: 'probed' } })
          : this.respond(review, hook);
      const { body, code = 200, contentType = 'application/json' } = sent;
      response.writeHead(code, contentType === '' ? {} : { 'content-type': contentType });
      response.end(typeof body === 'string' ? body : JSON.stringify(body));
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return server;
  }
}
