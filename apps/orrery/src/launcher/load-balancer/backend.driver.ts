import { Agent, get } from 'node:https';
import type { Socket } from 'node:net';
import type { Logger, Milliseconds, Timers } from '@orrery/runtime';

/** Not the global one, which goes through the environment's proxy under `NODE_USE_ENV_PROXY`. */
const agent = new Agent({ keepAlive: true, timeout: 5_000 });
/** An API server that is silent for so long is taken for dead. */
const silenceMax: Milliseconds = 4_000;

export interface BackendOptions {
  readonly port: number;
  /** PEM; signs the API server's certificate. */
  readonly authority: string;
  readonly timers: Timers;
  readonly logger: Logger;
}

/** One API server as the load balancer sees it. */
export class Backend {
  readonly clients = new Set<Socket>();
  isAlive = false;
  isReady = false;
  /** Consecutive checks at which another server was ready and this one was not. */
  passedOver = 0;
  /** Paths whose answers are awaited. */
  private readonly asked = new Set<string>();

  constructor(
    readonly address: string,
    private readonly options: BackendOptions,
  ) {}

  /** Asks two questions, because `/readyz` also hangs where the server lives and storage does not answer. */
  check(): void {
    this.ask('/livez/ping', (answer) => {
      // A machine without power closes no connection; its clients would wait for minutes.
      if (answer === 'timeout') this.cutOff();
      const isAlive = typeof answer === 'number';
      if (isAlive !== this.isAlive) this.options.logger.info('API server changed', { address: this.address, isAlive });
      this.isAlive = isAlive;
    });
    // A server that lets no anonymous client in says no more than that it serves.
    this.ask('/readyz', (answer) => {
      this.isReady = typeof answer === 'number' && answer < 500;
    });
  }

  cutOff(): void {
    for (const client of this.clients) client.destroy();
  }

  private ask(path: string, onAnswer: (answer: number | 'refused' | 'timeout') => void): void {
    if (this.asked.has(path)) return;
    this.asked.add(path);
    const { port, authority: ca, timers } = this.options;
    let answer: Parameters<typeof onAnswer>[0] | undefined;
    const request = get({ host: this.address, port, path, ca, servername: 'localhost', agent }, (response) => {
      answer ??= response.resume().statusCode;
    });
    const timer = timers.after(silenceMax, () => {
      answer ??= 'timeout';
      request.destroy();
    });
    // An error closes the request too.
    request.on('error', () => undefined);
    request.on('close', () => {
      timer.cancel();
      this.asked.delete(path);
      onAnswer(answer ?? 'refused');
    });
  }
}
