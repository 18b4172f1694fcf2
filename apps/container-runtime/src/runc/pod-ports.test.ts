import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { Readable } from 'node:stream';
import { afterAll, expect, it } from '@jest/globals';
import { PodPorts } from './pod-ports.driver.ts';

const ports = new PodPorts();
afterAll(() => ports.stop());

async function forwarded(port: number, text: string): Promise<string> {
  let received = '';
  const outgoing = async (chunk: Uint8Array) => {
    received += chunk;
  };
  const io = { incoming: Readable.from([Buffer.from(text)]), outgoing };
  await ports.forward('sandbox', undefined, port, io, new AbortController().signal);
  return received;
}

it("passes each connection's greeting, data and end, and reports a closed port as Go does", async () => {
  const server = createServer({ allowHalfOpen: true }, (socket) => socket.write('hello ') && socket.pipe(socket));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  expect(await Promise.all(['a', 'b', 'c'].map((text) => forwarded(port, text)))).toEqual([
    'hello a',
    'hello b',
    'hello c',
  ]);
  await server[Symbol.asyncDispose]();
  await expect(forwarded(port, 'a')).rejects.toThrow(`dial tcp 127.0.0.1:${port}: connect: connection refused`);
});
