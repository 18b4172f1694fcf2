import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import type { Socket } from 'node:net';
import { dial } from '../machine/dial.ts';
import { hostLoopbackSocket } from '../machine/host-socket.ts';
import { connectToSocket } from '../machine/unix-socket.ts';
import { hostOf, isLoopback, portOf } from './url-address.ts';

/**
 * In a cluster with a network of its own, `localhost` is first the cluster's own and then the host's. A proxy's is only the host's, because a pod with `hostNetwork`
 * could take its port. `undefined` where an ordinary connection will do.
 */
export function loopbackDial(url: URL, isProxy: boolean): (() => Promise<Socket>) | undefined {
  const host = isLoopback(url.hostname) && hostLoopbackSocket();
  if (!host) return undefined;
  const onHost = () => connectOnHost(host, url.hostname, portOf(url));
  return isProxy ? onHost : () => dial(hostOf(url), portOf(url)).catch(onHost);
}

/** A TCP connection to a port of the host's loopback. Rejects as `net.connect` fails. */
async function connectOnHost(path: string, hostname: string, port: number): Promise<Socket> {
  const opening = request({
    method: 'CONNECT',
    path: `${hostname}:${port}`,
    createConnection: () => connectToSocket(path),
  });
  const [{ statusCode, statusMessage: code }, socket] = (await once(opening.end(), 'connect')) as [
    IncomingMessage,
    Socket,
  ];
  if (statusCode === 200) return socket;
  socket.destroy();
  throw Object.assign(new Error(`connect ${code} ${hostname}:${port}`), { code });
}
