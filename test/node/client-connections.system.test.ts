import { PassThrough, type Readable } from 'node:stream';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Exec, KubeConfig, PortForward, type V1Status } from '@kubernetes/client-node';
import type { TestCluster } from '@orrery/testing';
import { WebSocket } from 'ws';
import { NodePods, startNode } from './node-pods.fixture.ts';

/** What clients other than client-go speak: plain WebSockets, in each of their sub-protocols, through API server, kubelet and runtime. */
describe('a client that speaks WebSocket', () => {
  let cluster: TestCluster;
  let config: KubeConfig;

  beforeAll(async () => {
    cluster = await startNode({ https: true });
    config = new KubeConfig();
    config.loadFromString(cluster.kubeconfig ?? '');
    const pods = new NodePods(cluster);
    await pods.create('server');
    await pods.create('talker', { command: ['sh', '-c', 'echo hello'] }, { restartPolicy: 'Never' });
    await cluster.time.advance('3s');
  });
  afterAll(() => cluster.close());

  const firstChunk = async (stream: Readable): Promise<string> => {
    for await (const chunk of stream) return String(chunk);
    return '';
  };

  it('forwards a port with @kubernetes/client-node', async () => {
    const [input, output, errors] = [new PassThrough(), new PassThrough(), new PassThrough()];
    await new PortForward(config).portForward('default', 'server', [80], output, errors, input);
    input.write('GET / HTTP/1.1\r\nHost: server\r\n\r\n');
    expect(await firstChunk(output.filter((chunk: Buffer) => chunk.length > 0))).toMatch(/^HTTP\/1\.1 200 OK/);
  });

  it('runs a command with @kubernetes/client-node', async () => {
    const output = new PassThrough();
    const status = await new Promise<V1Status>((resolve, reject) => {
      const command = ['sh', '-c', 'echo hi; exit 3'];
      new Exec(config).exec('default', 'server', 'web', command, output, null, null, false, resolve).catch(reject);
    });
    expect(await firstChunk(output.filter((chunk: Buffer) => chunk.length > 0))).toBe('hi\n');
    expect(status).toMatchObject({ status: 'Failure', details: { causes: [{ reason: 'ExitCode', message: '3' }] } });
  });

  interface Outcome {
    readonly protocol: string;
    readonly messages: string[];
  }

  /** All that comes on a connection until it ends. `protocols`: as a browser offers them. */
  const messagesOf = (path: string, protocols: string[], options = clientCertificate()): Promise<Outcome> => {
    const socket = new WebSocket(
      `wss://127.0.0.1:${cluster.apiPort}/api/v1/namespaces/default/pods/${path}`,
      protocols,
      { ca: cluster.certificates.authority.certificate, ...options },
    );
    const messages: string[] = [];
    socket.on('message', (data: Buffer, isBinary) => messages.push(`${isBinary ? 'binary' : 'text'} ${data}`));
    return new Promise((resolve, reject) => {
      socket.once('close', () => resolve({ protocol: socket.protocol, messages })).once('error', reject);
    });
  };
  const clientCertificate = (): { cert?: string; key?: string } => {
    const { certificate: cert, key } = cluster.certificates.admin;
    return { cert, key };
  };

  it('reads a log as bytes or in base64', async () => {
    const binary = { protocol: 'binary.k8s.io', messages: ['binary ', 'binary hello\n'] };
    expect(await messagesOf('talker/log', ['binary.k8s.io'])).toEqual(binary);
    expect(await messagesOf('talker/log', [])).toEqual({ ...binary, protocol: '' });
    const base64 = { protocol: 'base64.binary.k8s.io', messages: ['text ', 'text aGVsbG8K'] };
    expect(await messagesOf('talker/log', ['base64.binary.k8s.io'])).toEqual(base64);
    await expect(messagesOf('talker/log', ['channel.k8s.io'])).rejects.toThrow('403');
  });

  it('may write flags as Python does', async () => {
    const query = 'command=echo&command=hi&stdout=True&stderr=False&tty=False';
    const { messages } = await messagesOf(`server/exec?${query}`, ['channel.k8s.io']);
    expect(messages).toEqual(['binary \x01', 'binary \x01hi\n']);
    const log = await messagesOf('talker/log?timestamps=True&follow=False', []);
    expect(log.messages[1]).toMatch(/^binary 2026-01-01T\S+Z hello\n$/);
  });

  it('is refused as the node refuses it', async () => {
    await expect(messagesOf('server/exec?command=true&stdout=1', ['v9.channel.k8s.io'])).rejects.toThrow('403');
  });

  it('may put its token among the sub-protocols, as browsers have to', async () => {
    const tokens = '/api/v1/namespaces/default/serviceaccounts/default/token';
    const { body } = await cluster.settle(cluster.raw.post(tokens, { spec: {} }));
    const protocols = (text: string) => [
      `base64url.bearer.authorization.k8s.io.${Buffer.from(text).toString('base64url')}`,
      'base64.binary.k8s.io',
    ];
    await expect(messagesOf('talker/log', protocols(body.status.token), {})).rejects.toThrow('403');
    await expect(messagesOf('talker/log', protocols('nonsense'), {})).rejects.toThrow('401');
  });
});
