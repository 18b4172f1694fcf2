import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from '@jest/globals';
import { CertificateAuthority } from '@orrery/certificates';
import { ExportLogsServiceRequest, ExportLogsServiceResponse, keyValues } from '@orrery/proto/otlp';
import { virtualHost } from '@orrery/runtime';
import { Elasticsearch } from '../../apps/log-collector/src/destinations/elasticsearch.ts';
import { HttpEndpoint } from '../../apps/log-collector/src/destinations/http-endpoint.driver.ts';
import type { HttpTarget } from '../../apps/log-collector/src/destinations/http-target.ts';
import { Loki } from '../../apps/log-collector/src/destinations/loki.ts';
import { Otlp } from '../../apps/log-collector/src/destinations/otlp.ts';
import { fieldsOf, type LogRecord } from '../../apps/log-collector/src/records/log-record.ts';
import { BulkIndex, type Received, Receiver, type Reply } from './receiver.fixture.ts';

const { signal } = new AbortController();
const labels = { 'app.kubernetes.io/name': 'till' };
const source = {
  node: 'node-1',
  namespace: 'shop',
  pod: 'till-0',
  podUid: 'u1',
  container: 'app',
  restartCount: 1,
  labels,
};
const time = '2026-01-02T03:04:05.5Z';
const recordsOf = (...messages: string[]): LogRecord[] =>
  messages.map((message, rank) => ({
    id: `f-${rank}`,
    time,
    rank,
    stream: 'stdout',
    message,
    fields: fieldsOf(message),
    source,
  }));

const cleanUps: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0)) await cleanUp();
});

async function serve(respond: (request: Received) => Reply, target: Partial<HttpTarget> = {}, tls?: object) {
  const requests: Received[] = [];
  const receiver = await new Receiver((request) => {
    requests.push(request);
    return respond(request);
  }, tls).start();
  const endpoint = new HttpEndpoint({ ...target, url: `${receiver.url}/base/` }, virtualHost({ seed: 1 }));
  cleanUps.push(
    () => endpoint.close(),
    () => receiver.stop(),
  );
  return { endpoint, requests };
}

describe('Elasticsearch', () => {
  it('creates each document once, in the index of its day', async () => {
    const index = new BulkIndex();
    const destination = new Elasticsearch((await serve(index.respond)).endpoint);
    const records = recordsOf('"quoted"\n€', '{"a":1}');
    for (const _ of [1, 2]) expect(await destination.send(records, signal)).toMatchObject({ retry: [], rejected: 0 });
    expect(Object.fromEntries(index.documents)).toMatchObject({
      'orrery-logs-2026.01.02/f-0': {
        message: '"quoted"\n€',
        kubernetes: { labels: { 'app_kubernetes_io/name': 'till' } },
      },
      'orrery-logs-2026.01.02/f-1': { '@timestamp': time, rank: 1, json: { a: 1 } },
    });
    expect(index.conflicts).toBe(2);
  });

  it('simplifies what the mapping rejects, and retries only what is temporary', async () => {
    const index = new BulkIndex();
    index.failureOf = ({ message, json, kubernetes }) => {
      if (message === 'busy') return [429, 'rejected_execution_exception'];
      if (message === 'closed') return [400, 'index_closed_exception'];
      const isRejected = json || message === 'never' || (message === 'labels' && kubernetes.labels);
      return isRejected ? [400, 'mapper_parsing_exception'] : undefined;
    };
    const records = recordsOf('busy', 'closed', 'never', '{"a":1}', 'labels');
    const delivery = await new Elasticsearch((await serve(index.respond)).endpoint, 'logs').send(records, signal);
    expect(delivery).toMatchObject({ retry: records.slice(0, 2), rejected: 1 });
    expect([...index.documents.values()]).toMatchObject([
      { message: '{"a":1}', kubernetes: { labels: {} } },
      { message: 'labels', kubernetes: { label_list: ['app.kubernetes.io/name=till'] } },
    ]);
  });

  it('keeps the records while their index refuses all, also beside an index that works', async () => {
    const index = new BulkIndex();
    index.failureOf = (document) => (document['@timestamp'] === time ? [400, 'illegal_argument_exception'] : undefined);
    const destination = new Elasticsearch((await serve(index.respond)).endpoint);
    const records = recordsOf('a', '{"b":1}');
    const yesterday = recordsOf('c').map((record) => ({ ...record, time: '2026-01-01T23:59:59Z' }));
    expect(await destination.send([...yesterday, ...records], signal)).toMatchObject({ retry: records, rejected: 0 });
    index.failureOf = () => undefined;
    await destination.send(records, signal);
    expect([...index.documents.values()]).toMatchObject([{ message: 'c' }, { message: 'a' }, { json: { b: 1 } }]);
  });

  it('drops a single bad record, and leaves a notice in its place', async () => {
    const index = new BulkIndex();
    index.failureOf = ({ message }) => (message === 'never' ? [400, 'illegal_argument_exception'] : undefined);
    const delivery = await new Elasticsearch((await serve(index.respond)).endpoint).send(recordsOf('never'), signal);
    expect(delivery).toMatchObject({ retry: [], rejected: 1 });
    expect([...index.documents.values()]).toMatchObject([{ message: expect.stringContaining('refused a log line') }]);
  });

  it('simplifies a record that went into the failure store of a data stream', async () => {
    const index = new BulkIndex();
    index.failureOf = ({ json }) => json && [201, ''];
    const { endpoint, requests } = await serve(index.respond);
    await new Elasticsearch(endpoint, 'logs-orrery-default').send(recordsOf('{"a":1}'), signal);
    expect([...index.documents.values()]).toMatchObject([{ message: '{"a":1}' }]);
    expect(requests[0]?.path).toContain('items.*.failure_store');
  });

  it('stores a line where the index can add no field to those of the template', async () => {
    const index = new BulkIndex();
    const { endpoint, requests } = await serve(index.respond);
    index.failureOf = (document) => {
      const { properties } = JSON.parse(String(requests[0]?.body)).template.mappings;
      const fits = (value: object, mapped = {}) => Object.keys(value).every((field) => field in mapped);
      const isMapped = fits(document, properties) && fits(document.kubernetes, properties.kubernetes?.properties);
      return isMapped ? undefined : [400, 'illegal_argument_exception'];
    };
    await new Elasticsearch(endpoint).send(recordsOf('plain'), signal);
    expect([...index.documents.values()]).toMatchObject([{ message: 'plain' }]);
  });

  it("does not take another server's 200 for an acknowledgement", async () => {
    const { endpoint } = await serve(() => ({ body: '{}' }));
    await expect(new Elasticsearch(endpoint).send(recordsOf('a'), signal)).rejects.toThrow(
      'not that of a bulk request',
    );
  });
});

describe('Loki', () => {
  it('gets streams with distinct nanoseconds, and pod labels as structured metadata', async () => {
    const { endpoint, requests } = await serve(() => ({ status: 204 }));
    expect(await new Loki(endpoint).send(recordsOf('a', 'a'), signal)).toEqual({});
    const metadata = { label_app_kubernetes_io_name: 'till' };
    const stream = { node: 'node-1', namespace: 'shop', pod: 'till-0', container: 'app', stream: 'stdout' };
    const values = [
      ['1767323045500000000', 'a', metadata],
      ['1767323045500000001', 'a', metadata],
    ];
    expect(requests.map(({ path, body }) => [path, JSON.parse(body.toString())])).toEqual([
      ['/base/loki/api/v1/push', { streams: [{ stream, values }] }],
    ]);
  });

  it.each([
    [
      { status: 429, headers: { 'retry-after': '7' } },
      { retry: [{}], retryAfterMs: 7_000 },
    ],
    [{ status: 401 }, { retry: [{}], reason: 'HTTP 401' }],
    [
      { status: 400, body: 'too old' },
      { rejected: 1, reason: 'HTTP 400 too old' },
    ],
  ])('handles %j', async (reply, delivery) => {
    expect(await new Loki((await serve(() => reply)).endpoint).send(recordsOf('a'), signal)).toMatchObject(delivery);
  });

  it('gets a long message in lines of at most 256 KB, without a split character', async () => {
    const { endpoint, requests } = await serve(() => ({ status: 204 }));
    const message = '語𠮷'.repeat(43_000);
    await new Loki(endpoint).send(recordsOf(message), signal);
    const lines: string[] = JSON.parse(String(requests[0]?.body)).streams[0].values.map((entry: string[]) => entry[1]);
    expect(lines.map((line) => Buffer.byteLength(line))).toEqual([256_000, 45_000]);
    expect(lines.join('')).toBe(message);
  });

  it('halves a request that is too large', async () => {
    const { endpoint } = await serve(({ body }) => ({ status: body.length > 1_000 ? 413 : 204 }));
    const records = recordsOf('a'.repeat(600), 'b'.repeat(600), 'c'.repeat(1_000));
    expect(await new Loki(endpoint).send(records, signal)).toMatchObject({ retry: [], rejected: 1 });
  });
});

it('OTLP gets resource attributes, fields and severity, and reports a partial success', async () => {
  const body = ExportLogsServiceResponse.encode({
    partialSuccess: { rejectedLogRecords: 1n, errorMessage: 'no' },
  }).finish();
  const { endpoint, requests } = await serve(() => ({ body }));
  const records = recordsOf(JSON.stringify({ level: 'WARN', trace_id: 'ab'.repeat(16) }), 'b');
  expect(await new Otlp(endpoint).send(records, signal)).toEqual({ rejected: 1, reason: 'no' });
  const [logs] = ExportLogsServiceRequest.decode(requests[0]?.body as Buffer).resourceLogs;
  expect(logs?.resource?.attributes).toEqual(
    expect.arrayContaining(keyValues({ 'k8s.pod.name': 'till-0', 'k8s.pod.label.app.kubernetes.io/name': 'till' })),
  );
  const [first] = logs?.scopeLogs[0]?.logRecords ?? [];
  expect([first?.timeUnixNano, first?.severityNumber, first?.traceId.length]).toEqual([1767323045500000000n, 13, 16]);
});

it.each([
  [500, { rejected: 1 }],
  [503, { retry: [{}] }],
  [401, { retry: [{}] }],
])('OTLP handles status %d', async (status, delivery) => {
  const { endpoint } = await serve(() => ({ status }));
  expect(await new Otlp(endpoint).send(recordsOf('a'), signal)).toMatchObject(delivery);
});

it('verifies the server, presents a client certificate, and reads credentials for each request', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'orrery-log-tls-'));
  cleanUps.push(() => rmSync(folder, { recursive: true }));
  const file = (name: string, text: string) => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  };
  const authority = await CertificateAuthority.create('logs');
  const ca = authority.keyPair.certificate;
  const { certificate: cert, key } = await authority.issue({ commonName: 'receiver', names: ['127.0.0.1'] });
  const client = await authority.issue({ commonName: 'collector' });
  const own = { certFile: file('cert', client.certificate), keyFile: file('key', client.key) };
  const send = async (target: Partial<HttpTarget>, between?: () => void) => {
    const { endpoint, requests } = await serve(() => ({}), { ...own, ...target }, { cert, key, ca, requestCert: true });
    await new Loki(endpoint).send(recordsOf('a'), signal);
    between?.();
    await new Loki(endpoint).send(recordsOf('a'), signal);
    return requests.map(({ headers }) => headers.authorization);
  };
  const caFile = file('ca', ca);
  await expect(send({})).rejects.toThrow(/certificate/);
  expect(await send({ caFile, bearerTokenFile: file('token', 'a\n') }, () => file('token', 'b'))).toEqual([
    'Bearer a',
    'Bearer b',
  ]);
  expect(await send({ caFile, username: 'u', passwordFile: file('password', 'p\n') })).toContain('Basic dTpw');
});
