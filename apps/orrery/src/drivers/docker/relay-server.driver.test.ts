import { once } from 'node:events';
import { request } from 'node:http';
import { connect, createServer } from 'node:http2';
import type { AddressInfo, Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, it } from '@jest/globals';
import { HostPorts } from './host-ports.driver.ts';
import { asConnection, relayServer } from './relay-server.driver.ts';

/** Sends one request to a relay as the container does: over a stream that the host has opened. */
async function responseTo(body: object): Promise<unknown> {
  const container = createServer().listen(0, '127.0.0.1');
  await once(container, 'listening');
  const session = connect(`http://127.0.0.1:${(container.address() as AddressInfo).port}`);
  try {
    relayServer('/nowhere', new HostPorts()).emit('connection', asConnection(session.request({ ':method': 'POST' })));
    const [stream] = await once(container, 'stream');
    stream.respond();
    const createConnection = () => asConnection(stream) as Socket;
    const [response] = await once(request({ method: 'POST', createConnection }).end(JSON.stringify(body)), 'response');
    return JSON.parse(await text(response));
  } finally {
    session.destroy();
    container.close();
  }
}

it.each([
  [['copy', '--data=/elsewhere'], 'a fork takes only --at and --author'],
  [['--help'], 'a cluster\'s name has up to 32 lower-case letters, digits and dashes, unlike "--help"'],
])('rejects the fork %j in a response that arrives whole', async (args, message) => {
  expect(await responseTo({ kind: 'fork', args })).toEqual({ error: { message } });
});
