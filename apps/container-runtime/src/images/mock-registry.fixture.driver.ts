import http, { type IncomingMessage, type ServerResponse } from 'node:http';
import https from 'node:https';
import type { AddressInfo } from 'node:net';
import { listenAt, type Milliseconds, SeededRandom } from '@orrery/runtime';
import { type Descriptor, digestOf, mediaTypes } from './image-manifest.ts';
import type { RetryHost } from './registry-http.driver.ts';

/** Returns whether it has taken the request over. */
export type Interceptor = (request: IncomingMessage, response: ServerResponse) => unknown;

/** Backoffs take no time, and are noted in `delays`. */
export function recordedBackoff(delays: Milliseconds[]): RetryHost {
  return { random: new SeededRandom(1), timers: { sleep: async (delay) => void delays.push(delay) } };
}

/** A registry on loopback with one repository, which knows HEAD and `Range`. */
export class MockRegistry {
  /** `GET blobs/NAME`, with ` bytes=N-` where it has a range; digests are replaced by the names that `add` was given. */
  readonly requests: string[] = [];
  intercept: Interceptor = () => false;
  private readonly contents = new Map<string, { readonly name: string; readonly bytes: Uint8Array }>();
  private readonly server: http.Server;

  constructor(tls?: { readonly cert: string; readonly key: string }) {
    this.server = tls ? https.createServer(tls) : http.createServer();
    this.server.on('request', (request, response) => this.serve(request, response));
  }

  get host(): string {
    return `127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  async start(networkNamespace?: string): Promise<this> {
    await listenAt(this.server, { bindAddress: '127.0.0.1', port: 0, networkNamespace });
    return this;
  }

  close(): void {
    this.server.closeAllConnections();
    this.server.close();
  }

  add(name: string, content: Uint8Array | object, mediaType: string = mediaTypes.ociLayer): Descriptor {
    const bytes = content instanceof Uint8Array ? content : Buffer.from(JSON.stringify(content));
    const digest = digestOf(bytes);
    for (const key of [name, digest]) this.contents.set(key, { name, bytes });
    return { mediaType, digest, size: bytes.length };
  }

  /** An index under `tag`, its manifest `TAG-manifest`, `TAG-config` and uncompressed layers `layer-N`. */
  addImage(tag: string, tars: readonly Uint8Array[] = [], process?: object): void {
    const layers = tars.map((tar, at) => this.add(`layer-${at}`, tar));
    const rootfs = { type: 'layers', diff_ids: layers.map(({ digest }) => digest) };
    const config = this.add(
      `${tag}-config`,
      { config: process, rootfs, created: this.contents.size },
      mediaTypes.ociConfig,
    );
    const manifest = this.add(`${tag}-manifest`, { schemaVersion: 2, config, layers }, mediaTypes.ociManifest);
    this.add(tag, { schemaVersion: 2, manifests: [manifest] }, mediaTypes.ociIndex);
  }

  private serve(request: IncomingMessage, response: ServerResponse): void {
    const { method, url = '', headers } = request;
    const [, kind, key = ''] = /\/(manifests|blobs)\/([^/?]+)/.exec(url) ?? [];
    const content = this.contents.get(key);
    if (kind) this.requests.push([method, `${kind}/${content?.name ?? key}`, headers.range ?? []].flat().join(' '));
    if (this.intercept(request, response)) return;
    if (!content) return void response.writeHead(404).end();
    const { bytes } = content;
    const start = Number(/^bytes=(\d+)-$/.exec(headers.range ?? '')?.[1] ?? 0);
    if (start > 0) response.setHeader('content-range', `bytes ${start}-${bytes.length - 1}/${bytes.length}`);
    const described = { 'docker-content-digest': digestOf(bytes), 'content-length': bytes.length - start };
    response.writeHead(start > 0 ? 206 : 200, described).end(bytes.subarray(start));
  }
}
