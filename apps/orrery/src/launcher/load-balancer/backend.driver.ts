import { Agent, get } from 'node:https';
import type { Socket } from 'node:net';
import type { Logger, Milliseconds, Timers } from '@orrery/runtime';
import { isHostUp } from './host-probe.driver.ts';

/** Not the global one, which goes through the environment's proxy under `NODE_USE_ENV_PROXY`. */
const agent = new Agent({ keepAlive: true, timeout: 5_000 });
/** An API server that is silent for so long is taken for dead. */
const silenceMax: Milliseconds = 4_000;
/** After this silence the host of a remote server is probed. */
const probeAfter: Milliseconds = 500;

export interface BackendAddress {
  readonly host: string;
  readonly port: number;
}

export interface BackendOptions {
  /** The API servers are on other hosts. A silent one is dead if its host is silent too, and otherwise slow. */
  readonly isRemote?: boolean;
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
  /** For how long another server has been ready and preferred to this one. */
  passedOver: Milliseconds = 0;
  /** Paths whose answers are awaited. */
  private readonly asked = new Set<string>();
  private responses = 0;

  constructor(
    readonly address: BackendAddress,
    private readonly options: BackendOptions,
  ) {}

  /** Separate from readiness, because `/readyz` also hangs where the server lives and storage does not answer. */
  checkLiveness(): void {
    const { isRemote, timers } = this.options;
    const probe = isRemote ? timers.after(probeAfter, () => void this.probeHost()) : undefined;
    this.ask('/livez/ping', (answer) => {
      probe?.cancel();
      if (answer !== 'timeout') this.setAlive(answer !== 'refused');
      else if (!isRemote) this.markDead();
    });
  }

  checkReadiness(): void {
    // A server that lets no anonymous client in says no more than that it serves.
    this.ask('/readyz', (answer) => {
      this.isReady = typeof answer === 'number' && answer < 500;
    });
  }

  cutOff(): void {
    for (const client of this.clients) client.destroy();
  }

  private async probeHost(): Promise<void> {
    const { responses, address } = this;
    const isUp = await isHostUp(address.host, address.port, this.options.timers);
    if (!isUp && responses === this.responses) this.markDead();
  }

  /** A machine without power closes no connection; its clients would wait for minutes. */
  private markDead(): void {
    this.setAlive(false);
    this.isReady = false;
    this.cutOff();
  }

  private setAlive(isAlive: boolean): void {
    if (isAlive !== this.isAlive)
      this.options.logger.info('API server changed', { address: this.address.host, isAlive });
    this.isAlive = isAlive;
  }

  private ask(path: string, onAnswer: (answer: number | 'refused' | 'timeout') => void): void {
    if (this.asked.has(path)) return;
    this.asked.add(path);
    const { authority: ca, timers } = this.options;
    let answer: Parameters<typeof onAnswer>[0] | undefined;
    const request = get({ ...this.address, path, ca, servername: 'localhost', agent }, (response) => {
      this.responses++;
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
