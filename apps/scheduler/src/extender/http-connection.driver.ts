import { readFileSync } from 'node:fs';
import { parseDuration, SystemTimers, withDeadline } from '@orrery/runtime';
import { boundedRequest, HttpConnections } from '@orrery/runtime/http';
import type { ConfiguredExtender, ExtenderTls } from '../configuration/configuration-types.ts';
import type { ExtenderConnection } from './extender.ts';

const timeoutDefault = 5_000;
/** As Node's global agent has it. */
const idleTimeout = 5_000;
/** Bytes of an answer. */
const answerMax = 64 * 1024 * 1024;
/** Not the injected timers: virtual time would pass the deadline while the real request is under way. */
const timers = new SystemTimers();

/** Speaks with an extender over HTTP or HTTPS. Reads the files of its TLS settings at once. */
export function httpConnection(config: ConfiguredExtender): ExtenderConnection {
  const { urlPrefix, enableHTTPS = false, tlsConfig, httpTimeout = '0' } = config;
  const timeout = parseDuration(httpTimeout) || timeoutDefault;
  const tls = tlsOptions(tlsConfig, enableHTTPS);
  const connections = new HttpConnections({ keepAlive: true, timeout: idleTimeout });
  return {
    async post(verb, body) {
      const url = new URL(`${urlPrefix.replace(/\/+$/, '')}/${verb}`);
      const json = JSON.stringify(body);
      const headers = { 'content-type': 'application/json', 'content-length': Buffer.byteLength(json) };
      const { status, text } = await withDeadline(timers, timeout, (signal) =>
        boundedRequest({
          open: () => connections.request(url, { ...tls, method: 'POST', headers, signal }),
          body: json,
          bytesMax: answerMax,
        }),
      );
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
