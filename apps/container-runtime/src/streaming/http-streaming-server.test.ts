import { once } from 'node:events';
import { request as httpRequest } from 'node:http';
import type { Duplex } from 'node:stream';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { SystemTimers, virtualHost } from '@orrery/runtime';
import { WebSocket } from 'ws';
import { containerConfig, imageSpec, sandboxConfig } from '../cri-service/cri-messages.fixture.ts';
import { CriService } from '../cri-service/cri-service.ts';
import { SimulatedDriver } from '../simulated/simulated-driver.ts';
import { SimulatedNetwork } from '../simulated/simulated-network.ts';
import { HttpStreamingServer } from './http-streaming-server.driver.ts';
import { decodeFrames, encodeFrame } from './spdy/spdy-frames.ts';
import { HeaderCodec } from './spdy/spdy-headers.driver.ts';

/** A SPDY client small enough to read. */
class SpdyClient {
  private readonly codec = new HeaderCodec();
  private nextId = 1;
  readonly received = new Map<number, string>();

  constructor(private readonly socket: Duplex) {}

  async open(headers: Record<string, string>): Promise<number> {
    const streamId = this.nextId;
    this.nextId += 2;
    const headerBlock = await this.codec.compress(new Map(Object.entries(headers)));
    this.socket.write(encodeFrame({ type: 'synStream', streamId, fin: false, headerBlock }));
    return streamId;
  }

  send(streamId: number, text: string, fin = false): void {
    this.socket.write(encodeFrame({ type: 'data', streamId, fin, data: Buffer.from(text) }));
  }

  /** Reads until `count` streams have ended. */
  async untilEnded(count: number): Promise<void> {
    let bytes: Buffer = Buffer.alloc(0);
    let ended = 0;
    for await (const chunk of this.socket) {
      const { frames, consumed } = decodeFrames(Buffer.concat([bytes, chunk as Buffer]));
      bytes = Buffer.concat([bytes, chunk as Buffer]).subarray(consumed);
      for (const frame of frames) {
        if (frame.type !== 'data') continue;
        this.received.set(frame.streamId, (this.received.get(frame.streamId) ?? '') + Buffer.from(frame.data));
        if (frame.fin) ended++;
      }
      if (ended >= count) return;
    }
  }
}

describe('the streaming server', () => {
  let runtime: CriService;
  let server: HttpStreamingServer;
  let ids: { podSandboxId: string; containerId: string };

  beforeEach(async () => {
    const host = { ...virtualHost({ seed: 1 }), timers: new SystemTimers() };
    const driver = new SimulatedDriver(host, {
      podCidr: '10.244.1.0/24',
      network: new SimulatedNetwork(),
      logs: undefined,
      volumes: undefined,
    });
    server = new HttpStreamingServer({ bindAddress: '127.0.0.1', port: 0 }, driver, host);
    runtime = new CriService(host, driver, server);
    await runtime.start();
    await server.start();
    const config = sandboxConfig();
    const { podSandboxId } = await runtime.runPodSandbox({ config, runtimeHandler: '' });
    await runtime.pullImage({ image: imageSpec('web:1'), auth: undefined, sandboxConfig: config });
    const { containerId } = await runtime.createContainer({
      podSandboxId,
      config: containerConfig(),
      sandboxConfig: config,
    });
    await runtime.startContainer({ containerId });
    ids = { podSandboxId, containerId };
  });
  afterEach(async () => {
    await server.stop();
    await server.stop();
    await runtime.stop();
  });

  const exec = async (cmd: string[], stdin = false) =>
    (await runtime.exec({ containerId: ids.containerId, cmd, tty: false, stdin, stdout: true, stderr: true })).url;

  const overWebSocket = async (url: string, onOpen?: (socket: WebSocket) => void) => {
    const socket = new WebSocket(url.replace('http', 'ws'), ['v5.channel.k8s.io', 'v4.channel.k8s.io']);
    const output = ['', '', '', '', ''];
    socket.on('open', () => onOpen?.(socket));
    socket.on('message', (data: Buffer) => {
      output[data[0] ?? 0] += data.subarray(1).toString();
    });
    await new Promise((resolve, reject) => socket.once('close', resolve).once('error', reject));
    return { stdout: output[1], stderr: output[2], status: JSON.parse(output[3] ?? '{}') };
  };

  const overSpdy = (url: string, protocol: string) =>
    new Promise<SpdyClient>((resolve, reject) => {
      const headers = { connection: 'Upgrade', upgrade: 'SPDY/3.1', 'x-stream-protocol-version': protocol };
      const request = httpRequest(url, { method: 'POST', headers });
      request.once('upgrade', (_response, socket) => resolve(new SpdyClient(socket)));
      request.once('response', (response) => reject(new Error(String(response.statusCode))));
      request.once('error', reject);
      request.end();
    });

  it('runs a command over WebSocket', async () => {
    const { stdout, stderr, status } = await overWebSocket(await exec(['sh', '-c', 'hostname; cat nonsense; exit 3']));
    expect(stdout).toBe('web-0\n');
    expect(stderr).toContain("can't open 'nonsense'");
    expect(status).toEqual({
      metadata: {},
      status: 'Failure',
      reason: 'NonZeroExitCode',
      message: 'command terminated with non-zero exit code: exit status 3',
      details: { causes: [{ reason: 'ExitCode', message: '3' }] },
    });
  });

  it('passes input on until the client ends it', async () => {
    const outcome = await overWebSocket(await exec(['cat'], true), (socket) => {
      socket.send(Buffer.from('\0hello'));
      socket.send(Buffer.from([255, 0]));
    });
    expect(outcome).toMatchObject({ stdout: 'hello', status: { status: 'Success' } });
  });

  /** All messages of a connection, and the sub-protocol that it agreed on. */
  const messagesOf = async (
    url: string,
    protocols: string[],
    onMessage?: (socket: WebSocket, count: number) => void,
  ) => {
    const socket = new WebSocket(url.replace('http', 'ws'), protocols);
    const messages: string[] = [];
    socket.on('message', (data: Buffer, isBinary) => {
      messages.push(isBinary ? data.toString('latin1') : `text ${data}`);
      onMessage?.(socket, messages.length);
    });
    await new Promise((resolve, reject) => socket.once('close', resolve).once('error', reject));
    return { protocol: socket.protocol, messages };
  };
  const success = '{"metadata":{},"status":"Success"}';
  const base64 = (text: string) => Buffer.from(text).toString('base64');

  it.each([
    ['v5.channel.k8s.io', ['\x01', '\x01hi\n', `\x03${success}`]],
    ['v4.channel.k8s.io', ['\x01', '\x01hi\n', `\x03${success}`]],
    ['v4.base64.channel.k8s.io', ['text 1', `text 1${base64('hi\n')}`, `text 3${base64(success)}`]],
    ['channel.k8s.io', ['\x01', '\x01hi\n']],
    ['base64.channel.k8s.io', ['text 1', `text 1${base64('hi\n')}`]],
  ])('speaks %s', async (protocol, messages) => {
    expect(await messagesOf(await exec(['echo', 'hi']), [protocol])).toEqual({ protocol, messages });
  });

  it('speaks the oldest version with a client that names none', async () => {
    const { protocol, messages } = await messagesOf(await exec(['false']), []);
    expect({ protocol, messages }).toEqual({
      protocol: '',
      messages: ['\x01', '\x03command terminated with non-zero exit code: exit status 1'],
    });
  });

  it('ends the connection itself, for clients that overlook a close frame behind the last message', async () => {
    const headers = {
      connection: 'Upgrade',
      upgrade: 'websocket',
      'sec-websocket-version': '13',
      'sec-websocket-key': 'AAAAAAAAAAAAAAAAAAAAAA==',
      'sec-websocket-protocol': 'v4.channel.k8s.io',
    };
    const request = httpRequest(await exec(['echo', 'hi']), { headers });
    const [socket, first] = await new Promise<[Duplex, Buffer]>((resolve, reject) => {
      request.once('upgrade', (_response, upgraded, head) => resolve([upgraded, head]));
      request.once('error', reject).end();
    });
    let received = String(first);
    for await (const chunk of socket) received += String(chunk);
    expect(received).toContain('"status":"Success"');
  });

  it('takes input in base64', async () => {
    const { messages } = await messagesOf(await exec(['cat'], true), ['v4.base64.channel.k8s.io'], (socket, count) => {
      if (count === 1) socket.send(`0${base64('hello')}`);
      if (count === 2) socket.close();
    });
    expect(messages).toEqual(['text 1', `text 1${base64('hello')}`]);
  });

  it('refuses a client that speaks only other protocols', async () => {
    await expect(messagesOf(await exec(['true']), ['v9.channel.k8s.io'])).rejects.toThrow('403');
  });

  it('forwards several ports over one WebSocket, each on two channels', async () => {
    const { url } = await runtime.portForward({ podSandboxId: ids.podSandboxId, port: [80, 8080] });
    const { protocol, messages } = await messagesOf(url, ['v4.channel.k8s.io'], (socket, count) => {
      if (count !== 4) return;
      socket.send(Buffer.from('\x00GET / HTTP/1.1\r\n\r\n'));
      socket.send(Buffer.from('\x02GET / HTTP/1.1\r\n\r\n'));
    });
    expect(protocol).toBe('v4.channel.k8s.io');
    expect(messages.slice(0, 4).sort()).toEqual(['\x00P\x00', '\x01P\x00', '\x02\x90\x1f', '\x03\x90\x1f']);
    const answers = messages.slice(4).sort();
    expect(answers.map((answer) => answer[0])).toEqual(['\x00', '\x02']);
    for (const answer of answers) expect(answer.slice(1)).toMatch(/^HTTP\/1\.1 200 OK[\s\S]*web-0\n$/);
  });

  it('says on the channel for errors why a port is not forwarded', async () => {
    await runtime.stopContainer({ containerId: ids.containerId, timeout: 0n });
    const { url } = await runtime.portForward({ podSandboxId: ids.podSandboxId, port: [80] });
    const { messages } = await messagesOf(url, ['v4.base64.channel.k8s.io']);
    const why = `error forwarding port 80 to pod ${ids.podSandboxId}, uid : dial tcp 127.0.0.1:80: connect: connection refused`;
    expect(messages).toEqual([`text 0${base64('P\0')}`, `text 1${base64('P\0')}`, `text 1${base64(why)}`]);
  });

  it('agrees to tunnel SPDY through a WebSocket, although its name is no HTTP token', async () => {
    const protocol = 'SPDY/3.1+portforward.k8s.io';
    const handshake = { 'sec-websocket-version': '13', 'sec-websocket-key': 'AAAAAAAAAAAAAAAAAAAAAA==' };
    const headers = { connection: 'Upgrade', upgrade: 'websocket', ...handshake, 'sec-websocket-protocol': protocol };
    const { url } = await runtime.portForward({ podSandboxId: ids.podSandboxId, port: [] });
    const request = httpRequest(url, { headers }).end();
    const [response] = await Promise.race([once(request, 'upgrade'), once(request, 'response')]);
    expect([response.statusCode, response.headers['sec-websocket-protocol']]).toEqual([101, protocol]);
  });

  it('sends no message of more than 32 KiB and its channel, as Go does', async () => {
    const word = 'x'.repeat(70_000);
    const { messages } = await messagesOf(await exec(['echo', word]), ['channel.k8s.io']);
    expect(Math.max(...messages.map(({ length }) => length))).toBe(32 * 1024 + 1);
    expect(messages.map((message) => message.slice(1)).join('')).toBe(`${word}\n`);
  });

  it('takes a URL once', async () => {
    const url = await exec(['true']);
    await overWebSocket(url);
    await expect(overWebSocket(url)).rejects.toThrow('404');
  });

  it('runs a command over SPDY/3.1', async () => {
    const client = await overSpdy(await exec(['cat'], true), 'v4.channel.k8s.io');
    const error = await client.open({ streamType: 'error' });
    const stdin = await client.open({ streamType: 'stdin' });
    const stdout = await client.open({ streamType: 'stdout' });
    await client.open({ streamType: 'stderr' });
    client.send(stdin, 'from afar', true);
    await client.untilEnded(4);
    expect(client.received.get(stdout)).toBe('from afar');
    expect(JSON.parse(client.received.get(error) ?? '')).toEqual({ metadata: {}, status: 'Success' });
  });

  it('tells a client of an older SPDY protocol about failures as text', async () => {
    const client = await overSpdy(await exec(['sh', '-c', 'exit 3']), 'v2.channel.k8s.io');
    const error = await client.open({ streamType: 'error' });
    await client.open({ streamType: 'stdout' });
    await client.open({ streamType: 'stderr' });
    await client.untilEnded(3);
    expect(client.received.get(error)).toBe('command terminated with non-zero exit code: exit status 3');
  });

  it('forwards a port over SPDY/3.1', async () => {
    const { url } = await runtime.portForward({ podSandboxId: ids.podSandboxId, port: [80] });
    const client = await overSpdy(url, 'portforward.k8s.io');
    await client.open({ streamType: 'error', port: '80', requestID: '0' });
    const data = await client.open({ streamType: 'data', port: '80', requestID: '0' });
    client.send(data, 'GET / HTTP/1.1\r\n\r\n');
    await client.untilEnded(2);
    expect(client.received.get(data)).toMatch(/^HTTP\/1\.1 200 OK[\s\S]*web-0\n$/);
  });
});
