import { connect, type Socket } from 'node:net';
import type { Milliseconds } from '@orrery/runtime';

/** `closed`: the host is there, but nothing listens. `stalled`: its kernel accepts connections, but the process does not run. */
export type PortState = 'open' | 'closed' | 'stalled' | 'unreachable';

/** Leaves time for one lost SYN, which is repeated after a second. */
const connectTimeout: Milliseconds = 1_400;
const responseTimeout: Milliseconds = 3_000;
/** After a stall of this process, timers fire before the events of sockets. */
const grace: Milliseconds = 100;

/** The peer's kernel completes the handshake, so a busy process is not taken for a dead one. Always in real time. */
export function probeTcp(host: string, port: number): Promise<PortState> {
  // A reset leaves no connection in TIME_WAIT.
  return probe(host, port, async (socket) => {
    socket.resetAndDestroy();
    return 'open';
  });
}

/** For a server that closes a connection when its client has, as Orrery's services do. That needs its process, whatever its protocol. */
export function probeProcess(host: string, port: number): Promise<PortState> {
  return probe(host, port, async (socket) =>
    (await isInTime(socket.end().resume(), 'close', responseTimeout)) ? 'open' : 'stalled',
  );
}

async function probe(
  host: string,
  port: number,
  connected: (socket: Socket) => Promise<PortState>,
): Promise<PortState> {
  // The API does not check the ports of EndpointSlices.
  if (!(port > 0 && port < 65_536)) return 'closed';
  const socket = connect({ host, port }).unref();
  let failure: string | undefined;
  socket.on('error', ({ code }: NodeJS.ErrnoException) => {
    failure = code;
  });
  try {
    if (await isInTime(socket, 'connect', connectTimeout)) return await connected(socket);
    return failure === 'ECONNREFUSED' || failure === 'ECONNRESET' ? 'closed' : 'unreachable';
  } finally {
    socket.destroy();
  }
}

/** False after the timeout, and when the socket closes without the event. */
function isInTime(socket: Socket, event: 'connect' | 'close', timeout: Milliseconds): Promise<boolean> {
  return new Promise((resolve) => {
    let timer = setTimeout(() => {
      timer = setTimeout(resolve, grace, false).unref();
    }, timeout).unref();
    const end = (result: boolean) => (): void => {
      clearTimeout(timer);
      resolve(result);
    };
    socket.once(event, end(true)).once('close', end(false));
  });
}
