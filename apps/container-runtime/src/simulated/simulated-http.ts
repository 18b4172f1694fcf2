import type { PortIo } from '../cri-service/runtime-driver.ts';
import { responseOf, type SimulatedPod } from './simulated-network.ts';

/** Responds to the first thing that arrives on a forwarded port, by HTTP, and closes the connection. */
export async function serveHttp(pod: SimulatedPod, port: number, io: PortIo): Promise<void> {
  for await (const chunk of io.incoming) {
    const [, method = 'GET', path = '/'] = /^([A-Z]+) (\S+) HTTP/.exec(new TextDecoder().decode(chunk)) ?? [];
    const { status, contentType, body } = responseOf(pod, { method, port, path });
    const head = [
      `HTTP/1.1 ${status} ${status === 200 ? 'OK' : ''}`,
      `Content-Type: ${contentType.replace(/[\r\n]/g, ' ')}`,
      `Content-Length: ${Buffer.byteLength(body)}`,
      'Connection: close',
    ];
    await io.outgoing(new TextEncoder().encode(`${head.join('\r\n')}\r\n\r\n${method === 'HEAD' ? '' : body}`));
    return;
  }
}
