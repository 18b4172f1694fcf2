import { type ChildProcess, spawn } from 'node:child_process';
import type { Socket as UdpSocket } from 'node:dgram';
import { EventEmitter, once } from 'node:events';
import { createServer, type Server, Socket } from 'node:net';
import { type Milliseconds, nodeProgram, SystemTimers, type Timer, unlessAborted } from '@orrery/runtime';
import type { Namespaces } from './namespaces.driver.ts';
import type { SocketRequest, SocketResponse } from './socket-requests.ts';

/** An agent that takes longer is stuck, and is replaced. */
const responseTimeout: Milliseconds = 45_000;
const timers = new SystemTimers();

class AgentExitedError extends Error {
  override readonly name = 'AgentExitedError';
}

interface AgentProcess {
  readonly child: ChildProcess;
  /** Emits each response under its id, and `error` when the process has exited. */
  readonly responses: EventEmitter;
  readonly exited: Promise<void>;
}

/**
 * Opens sockets in a network namespace. Node cannot enter one, but a socket stays where it was made, so a child process makes them. That process has no
 * state: it starts on demand, and nothing is lost when it is killed.
 */
export class SocketAgent {
  private current: AgentProcess | undefined;
  private idle: Timer | undefined;
  private lastId = 0;
  private pending = 0;
  private isStopped = false;

  /** Without `idleMax` the process stays until `stop`. */
  constructor(
    private readonly namespaces: Pick<Namespaces, 'enter'>,
    private readonly idleMax?: Milliseconds,
  ) {}

  /** Rejects as `net.connect` fails. `signal` aborts only the attempt. */
  async connect(to: Omit<SocketRequest, 'kind'>, signal?: AbortSignal): Promise<Socket> {
    const opening = this.open<Socket>({ kind: 'connect', ...to });
    try {
      return (await unlessAborted(opening, signal)).setNoDelay();
    } catch (error) {
      opening.then(
        (late) => late.destroy(),
        () => undefined,
      );
      throw error;
    }
  }

  async listen(host: string, port: number): Promise<Server> {
    const opened = await this.open<Server>({ kind: 'listen', host, port });
    return createServer({ noDelay: true, allowHalfOpen: true }).listen(opened);
  }

  bindUdp(host: string, port: number): Promise<UdpSocket> {
    return this.open({ kind: 'udp', host, port });
  }

  /** The sockets stay open. */
  async stop(): Promise<void> {
    this.isStopped = true;
    this.idle?.cancel();
    this.current?.child.kill('SIGKILL');
    await this.current?.exited;
  }

  private async open<T>(request: SocketRequest): Promise<T> {
    const { port } = request;
    if (!Number.isInteger(port) || port < 1 || port > 65_535) throw new RangeError(`${port} is not a port`);
    this.idle?.cancel();
    this.pending++;
    try {
      return await this.request<T>(request);
    } catch (error) {
      if (!(error instanceof AgentExitedError)) throw error;
      return await this.request<T>(request);
    } finally {
      if (--this.pending === 0 && this.idleMax !== undefined && !this.isStopped)
        this.idle = timers.after(this.idleMax, () => this.current?.child.kill('SIGKILL'));
    }
  }

  private async request<T>(request: SocketRequest): Promise<T> {
    if (this.isStopped) throw new Error('the network namespace has been removed');
    this.current ??= this.spawn();
    const { child, responses } = this.current;
    const id = ++this.lastId;
    child.send({ id, ...request });
    const stuck = timers.after(responseTimeout, () => child.kill('SIGKILL'));
    const [error, handle] = await once(responses, `${id}`).finally(() => stuck.cancel());
    if (handle) return handle;
    throw Object.assign(new Error(error?.message), { code: error?.code, address: request.host, port: request.port });
  }

  private spawn(): AgentProcess {
    const program = nodeProgram(import.meta.url, 'socket-agent-program');
    const [command = '', ...args] = [...this.namespaces.enter, program.command, ...program.args];
    const env = { LD_LIBRARY_PATH: process.env.LD_LIBRARY_PATH };
    const child = spawn(command, args, { cwd: '/', env, stdio: ['pipe', 'ignore', 'pipe', 'ipc'] });
    const responses = new EventEmitter().setMaxListeners(0).on('error', () => undefined);
    let problem = '';
    const note = (text: unknown): void => {
      problem = `${problem}${text}`.slice(0, 1000);
    };
    child.on('error', note).stderr?.on('data', note);
    child.on('message', ({ id, error }: SocketResponse, handle) => {
      // An error before the caller listens must not crash the process.
      if (handle instanceof Socket) handle.on('error', () => handle.destroy());
      responses.emit(`${id}`, error, handle);
    });
    const exited = new Promise((resolve) => child.once('close', resolve)).then(() => {
      this.current = undefined;
      const reason = problem.trim() || child.signalCode;
      responses.emit('error', new AgentExitedError(`the socket agent of the pod network exited: ${reason}`));
    });
    return { child, responses, exited };
  }
}
