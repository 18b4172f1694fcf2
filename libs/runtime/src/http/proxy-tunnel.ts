import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import type { Socket } from 'node:net';
import { unescape as percentDecoded } from 'node:querystring';
import { asNewConnection } from './new-connection.ts';
import { ProxyError } from './proxy-rules.ts';
import { hostOf, isSocks, portOf } from './url-address.ts';

/** Asks the proxy, to which `socket` is connected, for a tunnel to the server of `target`. Destroying the socket cancels it. */
export function openTunnel(socket: Socket, proxy: URL, target: URL): Promise<void> {
  return isSocks(proxy) ? socksTunnel(socket, proxy, target) : connectTunnel(socket, proxy, target);
}

/** The header with the user and password of the proxy's URL, where it has them. */
export function proxyAuthorization({ username, password }: URL): Record<string, string> {
  if (username === '') return {};
  const login = Buffer.from(`${percentDecoded(username)}:${percentDecoded(password)}`);
  return { 'proxy-authorization': `Basic ${login.toString('base64')}` };
}

async function connectTunnel(socket: Socket, proxy: URL, target: URL): Promise<void> {
  const authority = `${target.hostname}:${portOf(target)}`;
  const headers = { host: authority, connection: 'keep-alive', ...proxyAuthorization(proxy) };
  const createConnection = () => asNewConnection(socket);
  const connect = request({ method: 'CONNECT', path: authority, headers, createConnection }).end();
  const [{ statusCode, statusMessage }] = (await once(connect, 'connect')) as [IncomingMessage];
  if (statusCode !== 200) throw new ProxyError(`CONNECT ${authority}: ${statusCode} ${statusMessage}`);
}

/** The proxy resolves the name, as with Go's client. */
async function socksTunnel(socket: Socket, proxy: URL, target: URL): Promise<void> {
  const { SocksClient } = await import('socks');
  const login = { userId: percentDecoded(proxy.username), password: percentDecoded(proxy.password) };
  await SocksClient.createConnection({
    command: 'connect',
    proxy: { type: 5, host: hostOf(proxy), port: portOf(proxy), ...login },
    destination: { host: hostOf(target), port: portOf(target) },
    existing_socket: socket,
  });
}
