import { type ServerResponse, STATUS_CODES } from 'node:http';
import type { Duplex } from 'node:stream';
import type { Timers } from '@orrery/runtime';

/** For the client to finish sending, and to read the response. */
const lingerMs = 5_000;
const statusCodes: Readonly<Record<string, number>> = {
  HPE_HEADER_OVERFLOW: 431,
  HPE_CHUNK_EXTENSIONS_OVERFLOW: 413,
  ERR_HTTP_REQUEST_TIMEOUT: 408,
};

/**
 * Responds to an HTTP/1 request that could not be parsed, as Node does. But a request past `headerBytesMax` gets the reason, and its connection is
 * not reset while the client still sends: kubectl would lose the response to a long exec command.
 */
export function refuseUnparsed(
  { code = '' }: NodeJS.ErrnoException,
  socket: Duplex & { readonly _httpMessage?: ServerResponse },
  headerBytesMax: number,
  timers: Timers,
): void {
  const status = statusCodes[code] ?? 400;
  // Each further packet of that request is reported too.
  if (status === 431 && socket.writableEnded) return;
  const head = `HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\nConnection: close\r\n`;
  // Failed TLS handshakes and broken connections are reported here too.
  const isHttpError = /^(HPE|ERR_HTTP)_/.test(code);
  const mayRespond = isHttpError && socket.writable && !socket._httpMessage?.headersSent;
  if (status !== 431 || !mayRespond) {
    if (mayRespond) socket.write(`${head}\r\n`);
    socket.destroy();
    return;
  }
  const text = `the request's URL and headers exceed ${headerBytesMax} bytes`;
  socket.end(`${head}Content-Type: text/plain\r\nContent-Length: ${text.length}\r\n\r\n${text}`);
  const timer = timers.after(lingerMs, () => socket.destroy());
  socket.once('close', () => timer.cancel());
}
