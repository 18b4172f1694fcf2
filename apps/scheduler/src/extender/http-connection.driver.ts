import { readFileSync } from 'node:fs';
import { parseDuration } from '@orrery/runtime';
import { HttpConnections, type OutgoingOptions } from '@orrery/runtime/http';
import type { ConfiguredExtender, ExtenderTls } from '../configuration/configuration-types.ts';
import type { ExtenderConnection } from './extender.ts';

const timeoutDefault = 5_000;
/** As Node's global agent has it. */
const idleTimeout = 5_000;
/** Bytes of an answer. */
const answerMax = 64 * 1024 * 1024;

/** Speaks with an extender over HTTP or HTTPS. Reads the files of its TLS settings at once. */
export function httpConnection(config: ConfiguredExtender): ExtenderConnection {
  const { urlPrefix, enableHTTPS = false, tlsConfig, httpTimeout = '0' } = config;
  const timeout = parseDuration(httpTimeout) || timeoutDefault;
  const tls = tlsOptions(tlsConfig, enableHTTPS);
  const connections = new HttpConnections({ keepAlive: true, timeout: idleTimeout });
  return {
    async post(verb, body) {
      const url = new URL(`${urlPrefix.replace(/\/+$/, '')}/${verb}`);
      const { status, text } = await send(connections, url, JSON.stringify(body), { ...tls, timeout });
      if (status !== 200) throw new Error(`failed ${verb} with extender at URL ${url}, code ${status}`);
      return JSON.parse(text);
    },
  };
}

function tlsOptions(tls: ExtenderTls = {}, isHttps: boolean): object {
  const content = (data: string | undefined, file: string | undefined): Buffer | undefined =>
    data ? Buffer.from(data, 'base64') : file ? readFileSync(file) : undefined;
  const ca = content(tls.caData, tls.caFile);
  return {
    ca,
    cert: content(tls.certData, tls.certFile),
    key: content(tls.keyData, tls.keyFile),
    ...(tls.serverName && { servername: tls.serverName }),
    rejectUnauthorized: !(tls.insecure || (isHttps && ca === undefined)),
  };
}

function send(
  connections: HttpConnections,
  url: URL,
  body: string,
  options: OutgoingOptions,
): Promise<{ status: number; text: string }> {
  const headers = { 'content-type': 'application/json', 'content-length': Buffer.byteLength(body) };
  return new Promise((resolve, reject) => {
    const signal = AbortSignal.timeout(Number(options.timeout));
    const sent = connections.request(url, { ...options, method: 'POST', headers, signal });
    sent.on('response', (response) => {
      const parts: Buffer[] = [];
      let size = 0;
      response.on('data', (part: Buffer) => {
        size += part.length;
        if (size > answerMax) sent.destroy(new Error(`the answer of ${url} is too long`));
        parts.push(part);
      });
      response.on('error', reject);
      response.on('end', () => resolve({ status: response.statusCode ?? 0, text: Buffer.concat(parts).toString() }));
    });
    sent.on('error', reject);
    sent.end(body);
  });
}
