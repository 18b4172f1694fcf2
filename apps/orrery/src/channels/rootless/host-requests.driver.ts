import { type ChildProcess, execFile } from 'node:child_process';
import { createSocket, type Socket as UdpSocket } from 'node:dgram';
import { once } from 'node:events';
import { type AddressInfo, createServer, isIPv6, type Server } from 'node:net';
import { rootlessHost } from '@orrery/runtime';
import { ownProgram } from '../../host/own-package.ts';
import { jsonMessagesVariable } from '../../terminal/message-line.driver.ts';
import { bindBehindRelay, isInDriverContainer, listenBehindRelay } from '../container-link/relay-client.driver.ts';

/** What a launcher needs done outside of its namespaces. */
export type HostRequest =
  | { readonly kind: 'tcp' | 'udp'; readonly address: string | undefined; readonly port: number }
  | { readonly kind: 'fork'; readonly args: readonly string[] };

interface HostResult {
  /** A bound socket stays in the network namespace where it was made. */
  readonly handle?: Server | UdpSocket;
  readonly stderr?: string;
  readonly error?: { readonly message: string; readonly code?: string | undefined };
}

let lastId = 0;

/** Resolves with the port on the host, which 0 leaves to it. Rejects as `server.listen` fails. */
export async function listenOnHost(server: Server, address: string | undefined, port: number): Promise<number> {
  if (isInDriverContainer()) return listenBehindRelay(server, address ?? '0.0.0.0', port);
  const target = rootlessHost() ? handleOf(await onHost({ kind: 'tcp', address, port })) : { host: address, port };
  await once(server.listen(target), 'listening');
  return (server.address() as AddressInfo).port;
}

export async function bindOnHost(address: string, port: number): Promise<UdpSocket> {
  if (isInDriverContainer()) return bindBehindRelay(address, port);
  return handleOf(await onHost({ kind: 'udp', address, port })) as UdpSocket;
}

/** In a rootless cluster the supervisor carries the request out, and otherwise this process. */
export function onHost(request: HostRequest): Promise<HostResult> {
  if (!rootlessHost()) return carryOut(request);
  const id = ++lastId;
  return new Promise((resolve) => {
    const receive = (response: HostResult & { id: number }, handle: unknown): void => {
      if (response.id !== id) return;
      process.off('message', receive);
      resolve({ ...response, handle: handle as HostResult['handle'] });
    };
    process.on('message', receive).send?.({ id, request });
  });
}

/** The supervisor's side of `onHost`. */
export async function respondTo(launcher: ChildProcess, id: number, request: HostRequest): Promise<void> {
  const { handle, ...result } = await carryOut(request);
  launcher.send({ id, ...result }, handle, () => handle?.close());
}

function handleOf({ handle, error }: HostResult): Server | UdpSocket {
  if (handle) return handle;
  throw Object.assign(new Error(error?.message), { code: error?.code });
}

function carryOut(request: HostRequest): Promise<HostResult> {
  return new Promise((resolve) => {
    if (request.kind === 'fork') {
      const env = { ...process.env, [jsonMessagesVariable]: '1' };
      execFile(
        process.execPath,
        [ownProgram, 'fork', ...request.args],
        { env, windowsHide: true },
        (error, _, stderr) => resolve({ stderr, ...(error && { error: { message: error.message } }) }),
      );
      return;
    }
    const { kind, address, port } = request;
    const handle =
      kind === 'udp'
        ? createSocket(isIPv6(address ?? '') ? 'udp6' : 'udp4').bind(port, address)
        : createServer((early) => early.destroy()).listen(port, address);
    once(handle, 'listening').then(
      () => resolve({ handle }),
      ({ message, code }: NodeJS.ErrnoException) => resolve({ error: { message, code } }),
    );
  });
}
