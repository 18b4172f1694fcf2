import { createSocket, type RemoteInfo, type Socket as UdpSocket } from 'node:dgram';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import type { Balancer } from './balancer.ts';
import type { Target } from './relay-order.ts';

export interface RelayPort {
  readonly port: number;
  /** Open TCP connections go on. */
  close(): void;
}

/** Of one port. Further connections are closed at once; a further UDP flow ends the oldest. */
const clientsMax = 4096;
const attemptsMax = 3;
const connectTimeoutMs = 2000;
const flowIdleMs = 30_000;
const tcpOptions = { allowHalfOpen: true, noDelay: true, keepAlive: true };
/** A failed accept or a lost datagram is the client's to try again. */
const carryOn = (): void => undefined;

export async function relayTcp(bindAddress: string, balancer: Balancer): Promise<RelayPort> {
  const server = createServer(tcpOptions, (client) => join(client.on('error', carryOn), balancer, attemptsMax));
  server.maxConnections = clientsMax;
  await once(server.on('error', carryOn).listen(0, bindAddress), 'listening');
  return { port: (server.address() as AddressInfo).port, close: () => server.close() };
}

/** Unlike the kernel, the relay can try another endpoint where one does not answer. */
function join(client: Socket, balancer: Balancer, attemptsLeft: number): void {
  if (client.destroyed) return;
  const address = client.remoteAddress ?? '';
  const target = attemptsLeft > 0 ? balancer.pick(address) : undefined;
  if (!target) {
    client.resetAndDestroy();
    return;
  }
  const server = connect({ ...tcpOptions, host: target.ip, port: target.port, timeout: connectTimeoutMs });
  const retry = (): void => {
    server.destroy();
    balancer.forget(address);
    join(client, balancer, attemptsLeft - 1);
  };
  client.once('error', () => server.destroy());
  server.on('error', retry).on('timeout', retry);
  server.once('connect', () => {
    server
      .setTimeout(0)
      .off('error', retry)
      .on('error', () => client.resetAndDestroy());
    client.pipe(server).pipe(client);
  });
}

/** One client's datagrams. Its own socket tells its replies from those of other clients. */
interface Flow {
  readonly socket: UdpSocket;
  readonly target: Target;
  readonly idle: NodeJS.Timeout;
}

export async function relayUdp(bindAddress: string, balancer: Balancer): Promise<RelayPort> {
  const newSocket = () => createSocket(bindAddress.includes(':') ? 'udp6' : 'udp4').on('error', carryOn);
  const front = newSocket();
  const flows = new Map<string, Flow>();
  const end = (key: string): void => {
    clearTimeout(flows.get(key)?.idle);
    flows.get(key)?.socket.close();
    flows.delete(key);
  };
  const begin = (key: string, client: RemoteInfo): Flow | undefined => {
    end(key);
    if (flows.size >= clientsMax) end(flows.keys().next().value ?? '');
    const target = balancer.pick(client.address);
    if (!target) return undefined;
    const flow = { target, socket: newSocket(), idle: setTimeout(end, flowIdleMs, key) };
    flow.socket.on('message', (reply, { address, port }) => {
      if (address !== target.ip || port !== target.port || client.port === 0) return;
      flow.idle.refresh();
      front.send(reply, client.port, client.address);
    });
    flows.set(key, flow);
    return flow;
  };
  front.on('message', (message, client) => {
    const key = `${client.address} ${client.port}`;
    const known = flows.get(key);
    const flow = known && balancer.has(known.target) ? known : begin(key, client);
    flow?.idle.refresh();
    flow?.socket.send(message, flow.target.port, flow.target.ip);
  });
  await once(front.bind(0, bindAddress), 'listening');
  const close = (): void => {
    for (const key of flows.keys()) end(key);
    front.close();
  };
  return { port: front.address().port, close };
}
