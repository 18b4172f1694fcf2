import { once } from 'node:events';
import { request as httpRequest, type IncomingHttpHeaders, type IncomingMessage } from 'node:http';
import { connect as connectHttp2 } from 'node:http2';
import { request as httpsRequest } from 'node:https';
import { connect, type Socket } from 'node:net';
import type { Readable } from 'node:stream';
import { connect as connectTls } from 'node:tls';
import { asNewConnection, goClientOptions, goHttp2Options, hostOf, portOf } from '@orrery/runtime/http';
import type { HttpProbe } from './probe-network.ts';

const bodyBytesMax = 10 * 1024;

export interface ProbeResponse {
  readonly status: number;
  readonly body: string;
  /** Of a redirect. */
  readonly location?: string;
}

interface ProbeGet {
  readonly url: URL;
  readonly headers: Record<string, string | string[]>;
  /** `undefined`: it connects by itself. */
  readonly socket: Socket | undefined;
  readonly signal: AbortSignal;
}

/** One request of a probe or hook, on a connection of its own. */
export function probeGet(probe: HttpProbe, target: Omit<ProbeGet, 'headers'>): Promise<ProbeResponse> {
  return (probe.usesHttp2 ? overHttp2 : overHttp1)({ ...target, headers: headersOf(probe) });
}

/** Go sends each value of a repeated header, but only the first `Host` and `User-Agent`. An empty `Accept` or `User-Agent` removes that header. */
function headersOf({ headers }: HttpProbe): ProbeGet['headers'] {
  const entries = [...Map.groupBy(headers, ({ name }) => name.toLowerCase())].flatMap(([name, repeats]) => {
    const values = repeats.map(({ value }) => Buffer.from(value).toString('latin1'));
    const [first = ''] = values;
    const isSingle = name === 'host' || name === 'user-agent';
    if (first === '' && (isSingle || name === 'accept')) return [];
    // Some servers expect the spelling that Go gives.
    return [[name.replace(/(^|-)[a-z]/g, (start) => start.toUpperCase()), isSingle ? first : values] as const];
  });
  return Object.fromEntries(entries);
}

async function overHttp1({ url, headers, socket, signal }: ProbeGet): Promise<ProbeResponse> {
  const isSecure = url.protocol === 'https:';
  const createConnection = () =>
    isSecure ? asNewConnection(connectTls({ socket, rejectUnauthorized: false })) : socket;
  const connection = socket ? { createConnection } : { agent: false };
  const options = { ...goClientOptions, ...connection, headers, signal, rejectUnauthorized: false };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    (isSecure ? httpsRequest : httpRequest)(url, options, resolve).on('error', reject).end();
  });
  return responseOf(response.statusCode ?? 0, response.headers, response);
}

/** In cleartext, with prior knowledge. */
async function overHttp2({ url, headers, socket, signal }: ProbeGet): Promise<ProbeResponse> {
  const connection = socket ?? connect({ host: hostOf(url), port: portOf(url) });
  const session = connectHttp2(url, { ...goHttp2Options, createConnection: () => connection });
  const failure = Promise.withResolvers<never>();
  session.on('error', failure.reject);
  // The stream's own error would hide the code.
  connection.prependOnceListener('error', failure.reject);
  const { Host: host = url.host, Connection: _, ...others } = headers;
  const exchange = async () => {
    const head = { ...others, ':authority': String(host), ':path': url.pathname + url.search };
    const stream = session.request(head, { signal });
    stream.on('error', failure.reject).on('close', () => stream.rstCode && failure.reject(new Error('EOF')));
    const [received] = await once(stream, 'response');
    return responseOf(received[':status'], received, stream);
  };
  signal.addEventListener('abort', () => failure.reject(signal.reason));
  try {
    return await Promise.race([failure.promise, exchange()]);
  } finally {
    session.destroy();
    connection.destroy();
  }
}

async function responseOf(status: number, { location }: IncomingHttpHeaders, stream: Readable): Promise<ProbeResponse> {
  const parts: Buffer[] = [];
  let size = 0;
  for await (const part of stream as AsyncIterable<Buffer>) {
    parts.push(part);
    size += part.length;
    if (size >= bodyBytesMax) break;
  }
  const body = Buffer.concat(parts).subarray(0, bodyBytesMax).toString('utf8');
  return { status, body, ...(status >= 300 && status < 400 && location !== undefined && { location }) };
}
