/** A host of the packet test. Port 8080 tells its name and the client's address; each line of its input is a request to make. */
import { createSocket } from 'node:dgram';
import { connect, createServer } from 'node:net';
import { createInterface } from 'node:readline';

const greeting = (client = '') => `${process.argv[2]} ${client.replace('::ffff:', '')}`;
// Answers after the client has closed its half, which a relay has to pass on.
createServer({ allowHalfOpen: true }, (socket) => {
  socket.on('error', () => socket.destroy());
  socket.resume().on('end', () => socket.end(greeting(socket.remoteAddress)));
}).listen(8080, '::');
const udp = createSocket('udp6').bind(8080);
udp.on('message', (_, { port, address }) => udp.send(greeting(address), port, address));

function ask({ ip, port, udpFrom, patienceMs }) {
  const socket = udpFrom ? createSocket(ip.includes(':') ? 'udp6' : 'udp4') : connect(port, ip).end();
  if (udpFrom) socket.bind(udpFrom, () => socket.connect(port, ip, () => socket.send('?')));
  return new Promise((resolve) => {
    setTimeout(resolve, patienceMs, 'silence');
    socket.on(udpFrom ? 'message' : 'data', resolve).on('error', ({ code }) => resolve(code));
  }).finally(() => (udpFrom ? socket.close() : socket.destroy()));
}

process.stdout.write('ready\n');
for await (const line of createInterface({ input: process.stdin })) process.stdout.write(`${await ask(JSON.parse(line))}\n`);
process.exit(0);
