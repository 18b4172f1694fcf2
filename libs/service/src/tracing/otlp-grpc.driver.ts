import { type ClientHttp2Session, connect, type IncomingHttpHeaders } from 'node:http2';
import { RetryInfo, RpcStatus } from '@orrery/proto/otlp';
import type { Milliseconds } from '@orrery/runtime';
import { readBytes, systemCas } from '@orrery/runtime/http';
import { ExportDeferredError, ExportRejectedError, type OtlpTransport } from './span-exporter.ts';

/** As OTLP has them: cancelled, deadline exceeded, aborted, out of range, unavailable, data loss. */
const retryableCodes = ['1', '4', '10', '11', '14', '15'];
/** Retried only with a `RetryInfo`. */
const resourceExhausted = '8';
const responseBytesMax = 64 * 1024;
/** Before each message: a flag for compression, and the length. */
const prefixBytes = 5;

/** OTLP/gRPC. It is one unary call, which does not justify loading a gRPC library into every service. */
export class OtlpGrpc implements OtlpTransport {
  private session: ClientHttp2Session | undefined;

  constructor(private readonly url: URL) {}

  async send(request: Uint8Array, signal: AbortSignal): Promise<Uint8Array> {
    const { outcome, body } = await this.call(request, signal).catch((error: Error) => {
      // The next attempt must not wait on a connection that is dead.
      this.close();
      throw error.cause instanceof Error ? error.cause : error;
    });
    const code = outcome['grpc-status'];
    if (code === '0') return body.subarray(prefixBytes);
    if (code === undefined) throw new Error(`${this.url.host} responded without a gRPC status`);
    const problem = `${this.url.host} responded with gRPC status ${code}: ${outcome['grpc-message'] ?? ''}`;
    const delay = retryDelayIn(String(outcome['grpc-status-details-bin'] ?? ''));
    const mayRetry = retryableCodes.includes(String(code)) || (code === resourceExhausted && delay !== undefined);
    throw mayRetry ? new ExportDeferredError(problem, delay) : new ExportRejectedError(problem);
  }

  close(): void {
    this.session?.destroy();
  }

  private async call(request: Uint8Array, signal: AbortSignal) {
    const headers = {
      ':method': 'POST',
      ':path': this.url.pathname,
      'content-type': 'application/grpc',
      te: 'trailers',
    };
    const stream = this.connected().request(headers, { signal });
    const outcome: IncomingHttpHeaders = {};
    // A call that fails at once has its status in the headers.
    for (const event of ['response', 'trailers']) stream.once(event, (fields) => Object.assign(outcome, fields));
    const prefix = Buffer.alloc(prefixBytes);
    prefix.writeUInt32BE(request.length, 1);
    stream.end(Buffer.concat([prefix, request]));
    return { outcome, body: await readBytes(stream, responseBytesMax) };
  }

  private connected(): ClientHttp2Session {
    if (this.session?.closed === false && !this.session.destroyed) return this.session;
    const trust = this.url.protocol === 'https:' ? { ca: systemCas(process.env) } : {};
    const session = connect(this.url.origin, trust);
    // The call that is under way gets the error too.
    this.session = session.on('error', () => session.destroy());
    return session;
  }
}

/** `undefined` where the status has no `RetryInfo`, or cannot be read. */
function retryDelayIn(status: string): Milliseconds | undefined {
  try {
    const { details } = RpcStatus.decode(Buffer.from(status, 'base64'));
    const info = details.find(({ typeUrl }) => typeUrl.endsWith('/google.rpc.RetryInfo'));
    if (info === undefined) return undefined;
    const { seconds = 0n, nanos = 0 } = RetryInfo.decode(info.value).retryDelay ?? {};
    return Number(seconds) * 1000 + nanos / 1e6;
  } catch {
    return undefined;
  }
}
