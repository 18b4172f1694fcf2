import { once } from 'node:events';
import { type ClientHttp2Session, type ClientHttp2Stream, connect } from 'node:http2';
import { json } from 'node:stream/consumers';
import type { ClusterAccess } from '@orrery/client';

/** Go's. With Node's 64 KiB, one long list would hold up all other responses. */
const streamWindowBytes = 4 * 1024 ** 2;
const sessionWindowBytes = 1024 ** 3;

/** One HTTP/2 connection to an API server. */
export class JsonSession implements Disposable {
  private readonly session: ClientHttp2Session;

  constructor({ server, certificateAuthority: ca, clientCertificate: cert, clientKey: key }: ClusterAccess) {
    this.session = connect(server, { ca, cert, key, settings: { initialWindowSize: streamWindowBytes } });
    // Its streams get the error too.
    this.session.on('error', () => undefined);
    this.session.once('connect', () => this.session.setLocalWindowSize(sessionWindowBytes));
  }

  /** A patch is a merge patch. Throws unless the request succeeds. */
  async send(method: string, path: string, body?: object): Promise<{ metadata: object }> {
    return (await json(await this.open(method, path, body))) as { metadata: object };
  }

  /** The same, with the response still to be read. */
  async open(method: string, path: string, body?: object): Promise<ClientHttp2Stream> {
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    const stream = this.session.request({ ':method': method, ':path': path, 'content-type': type });
    if (body) stream.end(JSON.stringify(body));
    const [headers] = await once(stream, 'response');
    if (headers[':status'] >= 300) throw new Error(`${method} ${path}: ${JSON.stringify(await json(stream))}`);
    return stream;
  }

  [Symbol.dispose](): void {
    this.session.destroy();
  }
}
