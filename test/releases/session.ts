import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { Agent, request } from 'node:https';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { promisify } from 'node:util';

const waitTimeoutMs = 60_000;

/** A user's shell and HTTPS client, in a temporary directory. It imports only Node, so that it works with every release. */
export class Session {
  readonly directory = mkdtempSync(join(tmpdir(), 'orrery-session-'));
  /** The cluster that requests go to. */
  kubeconfig = join(this.directory, '.orrery/kubeconfig');
  /** The script that `orrery` runs. */
  readonly command: string;
  /** A TLS handshake costs more than most requests. */
  private readonly agent = new Agent({ keepAlive: true });

  constructor(command = 'node_modules/.bin/orrery') {
    this.command = resolve(command);
  }

  /** Runs `orrery` with the words of `line`, then `rest` as they are. Resolves with standard output; a failure has the exit `code`. */
  orrery(line: string, ...rest: string[]): Promise<string> {
    return this.run(process.execPath, [this.command, ...line.split(' '), ...rest]);
  }

  /** As `orrery`, for any binary. Named clusters are stored in `state/orrery`. */
  async run(binary: string, args: readonly string[], cwd = this.directory): Promise<string> {
    const home = this.directory;
    const env = { ...process.env, HOME: home, XDG_STATE_HOME: join(home, 'state'), KUBECONFIG: undefined };
    return (await promisify(execFile)(binary, args, { cwd, env })).stdout;
  }

  async json<T>(line: string): Promise<T> {
    return JSON.parse(await this.orrery(line, '--json'));
  }

  /** A PATCH is a merge patch. A failure has the HTTP status as `code`. */
  async send<T>(method: string, path: string, body?: object): Promise<T> {
    const config = readFileSync(this.kubeconfig, 'utf8');
    const field = (name: string) => new RegExp(`${name}"?: "?([^"\\s]+)`).exec(config)?.[1] ?? '';
    const [ca, cert, key] = ['certificate-authority', 'client-certificate', 'client-key'].map((name) =>
      Buffer.from(field(`${name}-data`), 'base64'),
    );
    const headers = { 'content-type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json' };
    const sent = request(field('server') + path, { method, headers, ca, cert, key, agent: this.agent });
    const [response] = await once(sent.end(body && JSON.stringify(body)), 'response');
    const content = await text(response);
    if (response.statusCode >= 300)
      throw Object.assign(new Error(`${method} ${path}: ${content}`), { code: response.statusCode });
    return response.headers['content-type']?.includes('json') ? JSON.parse(content) : (content as T);
  }

  get<T>(path: string): Promise<T> {
    return this.send('GET', path);
  }

  /** Stops the cluster in `.orrery`, and deletes the directory. */
  async close(): Promise<void> {
    this.agent.destroy();
    await this.orrery('down');
    rmSync(this.directory, { recursive: true });
  }
}

/** Polls, as a user's script does. An error counts as false. */
export async function until(condition: () => Promise<unknown>): Promise<void> {
  let cause: unknown;
  for (const deadline = performance.now() + waitTimeoutMs; performance.now() < deadline; await setTimeout(200)) {
    try {
      if (await condition()) return;
    } catch (error) {
      cause = error;
    }
  }
  throw new Error(`not within ${waitTimeoutMs} ms: ${condition}`, { cause });
}

/** The first release has no `--port 0`. */
export async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}
