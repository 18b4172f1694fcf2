import { connect } from 'node:net';
import type { Milliseconds } from '@orrery/runtime';

/** `closed`: the host is there, but nothing listens. */
export type PortState = 'open' | 'closed' | 'unreachable';

/** Leaves time for one lost SYN, which is repeated after a second. */
const timeout: Milliseconds = 1_400;
/** After a stall of this process, timers fire before the events of sockets. */
const grace: Milliseconds = 100;

/** The peer's kernel completes the handshake, so a busy process is not taken for a dead one. Always in real time. */
export function probeTcp(host: string, port: number): Promise<PortState> {
  // The API does not check the ports of EndpointSlices.
  if (!(port > 0 && port < 65_536)) return Promise.resolve('closed');
  return new Promise((resolve) => {
    const socket = connect({ host, port }).unref();
    const end = (state: PortState): void => {
      clearTimeout(timer);
      // A reset leaves no connection in TIME_WAIT.
      if (state === 'open') socket.resetAndDestroy();
      else socket.destroy();
      resolve(state);
    };
    let timer = setTimeout(() => {
      timer = setTimeout(end, grace, 'unreachable').unref();
    }, timeout).unref();
    socket.once('connect', () => end('open'));
    socket.on('error', ({ code }: NodeJS.ErrnoException) =>
      end(code === 'ECONNREFUSED' || code === 'ECONNRESET' ? 'closed' : 'unreachable'),
    );
  });
}
