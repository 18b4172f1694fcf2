import { HttpConnections, readBytes, retryAfterDelay, sendRequest } from '@orrery/runtime/http';
import { ExportDeferredError, ExportRejectedError, type OtlpTransport } from './span-exporter.ts';

/** As OTLP has them. */
const retryableStatuses = [429, 502, 503, 504];
const responseBytesMax = 64 * 1024;
const protobuf = 'application/x-protobuf';

/** OTLP/HTTP with protobuf bodies. */
export class OtlpHttp implements OtlpTransport {
  private readonly connections = new HttpConnections({ keepAlive: true });

  constructor(private readonly url: URL) {}

  async send(request: Uint8Array, signal: AbortSignal): Promise<Uint8Array> {
    const headers = { 'content-type': protobuf, 'content-length': request.length };
    const open = () => this.connections.request(this.url, { method: 'POST', headers, signal });
    const response = await sendRequest(open, request);
    const body = await readBytes(response, responseBytesMax);
    const { statusCode: status = 0 } = response;
    // Some receivers acknowledge with JSON or text.
    if (status >= 200 && status < 300)
      return response.headers['content-type']?.startsWith(protobuf) ? body : new Uint8Array();
    const problem = `POST ${this.url.href}: status ${status}`;
    throw retryableStatuses.includes(status)
      ? new ExportDeferredError(problem, retryAfterDelay(response.headers['retry-after']))
      : new ExportRejectedError(problem);
  }

  close(): void {
    this.connections.close();
  }
}
