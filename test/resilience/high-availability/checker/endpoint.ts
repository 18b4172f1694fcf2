import { readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { Agent, request } from 'node:https';
import { text } from 'node:stream/consumers';
import { parse } from 'yaml';

export const loadBalancer = 'load-balancer';

/** One address of the API, over Node's own HTTPS: the checker shares no code with what it checks. */
export class Endpoint {
  private constructor(
    readonly name: string,
    private readonly origin: string,
    private readonly agent: Agent,
  ) {}

  /** The three API servers and the load balancer of `--topology ha`. */
  static allOf(kubeconfigFile: string): Endpoint[] {
    const { clusters, users } = parse(readFileSync(kubeconfigFile, 'utf8'));
    const [{ cluster }] = clusters;
    const [{ user }] = users;
    const tls = {
      ca: Buffer.from(cluster['certificate-authority-data'], 'base64'),
      cert: Buffer.from(user['client-certificate-data'], 'base64'),
      key: Buffer.from(user['client-key-data'], 'base64'),
      servername: 'kubernetes',
    };
    const { port } = new URL(cluster.server);
    const at = (name: string, host: string) =>
      new Endpoint(name, `https://${host}:${port}`, new Agent({ keepAlive: true, ...tls }));
    return [...[1, 2, 3].map((n) => at(`apiserver-${n}`, `127.0.0.1${n}`)), at(loadBalancer, '127.0.0.1')];
  }

  /** Never rejects: status 0 stands for no complete response in time. */
  async call(method: string, path: string, timeoutMs: number, body?: object) {
    try {
      const response = await this.open(method, path, AbortSignal.timeout(timeoutMs), body);
      return { status: response.statusCode ?? 0, body: await text(response) };
    } catch (error) {
      return { status: 0, body: String(error) };
    }
  }

  open(method: string, path: string, signal: AbortSignal, body?: object): Promise<IncomingMessage> {
    const options = { method, signal, agent: this.agent, headers: { 'content-type': 'application/json' } };
    return new Promise((resolve, reject) => {
      request(`${this.origin}${path}`, options, resolve)
        .on('error', reject)
        .end(body && JSON.stringify(body));
    });
  }

  close(): void {
    this.agent.destroy();
  }
}
