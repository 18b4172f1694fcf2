import { once } from 'node:events';
import { createServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { expect, it } from '@jest/globals';
import { OtlpGrpc } from '../../libs/service/src/tracing/otlp-grpc.driver.ts';
import { OtlpHttp } from '../../libs/service/src/tracing/otlp-http.driver.ts';
import type { OtlpTransport } from '../../libs/service/src/tracing/span-exporter.ts';
import { Receiver } from '../logs/receiver.fixture.ts';

const deferred = { name: 'ExportDeferredError', retryAfterMs: 20_000 };
/** A `google.rpc.Status` with code 8 and a `RetryInfo` of 20 s. */
const retryInfo = btoa('\x08\x08\x1a\x30\x0a\x28type.googleapis.com/google.rpc.RetryInfo\x12\x04\x0a\x02\x08\x14');

const send = (transport: OtlpTransport) =>
  transport.send(new Uint8Array(), new AbortController().signal).finally(() => transport.close());

it('OTLP/HTTP reads Retry-After', async () => {
  const receiver = await new Receiver(() => ({ status: 429, headers: { 'retry-after': '20' } })).start();
  await expect(send(new OtlpHttp(new URL(receiver.url))).finally(() => receiver.stop())).rejects.toMatchObject(
    deferred,
  );
});

it.each([
  ['retries RESOURCE_EXHAUSTED with RetryInfo', retryInfo, deferred],
  ['drops RESOURCE_EXHAUSTED without it', btoa('\x08\x08'), { name: 'ExportRejectedError' }],
])('OTLP/gRPC %s', async (_, details, error) => {
  const server = createServer((request, response) => {
    request
      .resume()
      .on('end', () => response.writeHead(200, { 'grpc-status': '8', 'grpc-status-details-bin': details }).end());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  await expect(send(new OtlpGrpc(url)).finally(() => server.close())).rejects.toMatchObject(error);
});
