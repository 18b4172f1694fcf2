import { Agent, get } from 'node:https';
import type { Socket } from 'node:net';
import type { Logger, Milliseconds, Timers } from '@orrery/runtime';
import { isHostUp } from './host-probe.driver.ts';

/** Not the global one, which goes through the environment's proxy under `NODE_USE_ENV_PROXY`. */
const agent = new Agent({ keepAlive: true, timeout: 5_000 });
const checkTimeout: Milliseconds = 4_000;
/** An API server that takes so long to respond to a ping is slow. */
const slowAfter: Milliseconds = 2_000;
/** After this silence the host of a remote server is probed. */
const probeAfter: Milliseconds = 500;

export interface BackendAddress {
  readonly host: string;
  readonly port: number;
}

export interface BackendOptions {
  /** The API servers are on other hosts. A silent one is dead if its host is silent too. */
  readonly isRemote?: boolean;
  /** Asks a server for the ID of its cluster. Default: all servers are of one cluster. */
  clusterIdAt?(address: BackendAddress): Promise<string>;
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
  /** From a ping that is overdue until one gets its response in time. */
  isSlow = false;
  /** `undefined` until it has been asked since it came alive. */
  clusterId: string | undefined;
  /** For how long another server has been ready and preferred to this one. */
  passedOver: Milliseconds = 0;
  /** Paths whose answers are awaited. */
  private readonly asked = new Set<string>();
  private responses = 0;
  private identification: Promise<void> | undefined;
  /** Since the oldest ping without a response; `undefined`: there is none. Counted in checks, so that a stall of this process adds little. */
  private silence: Milliseconds | undefined;

  constructor(
    readonly address: BackendAddress,
    private readonly options: BackendOptions,
  ) {}

  /** A ping is overdue now. */
  get isSilent(): boolean {
    return (this.silence ?? 0) >= slowAfter;
  }

  /** Separate from readiness, because `/readyz` also hangs where the server lives and storage does not answer. */
  checkLiveness(elapsed: Milliseconds): void {
    const { isRemote, timers } = this.options;
    this.silence = this.silence === undefined ? 0 : this.silence + elapsed;
    if (this.isSilent) this.setSlow(true);
    const probe = isRemote ? timers.after(probeAfter, () => void this.probeHost()) : undefined;
    this.ask('/livez/ping', (answer) => {
      probe?.cancel();
      if (answer === 'timeout') return;
      this.setAlive(answer !== 'refused');
      this.setSlow(this.isSilent);
      this.silence = undefined;
    });
  }

  checkReadiness(): void {
    // A server that lets no anonymous client in says no more than that it serves.
    this.ask('/readyz', (answer) => {
      this.isReady = typeof answer === 'number' && answer < 500;
    });
  }

  /** Asks for its cluster, unless that is known. Never rejects: a failure is for the next check to repeat. */
  identify(): Promise<void> | undefined {
    const { clusterIdAt, logger } = this.options;
    if (!clusterIdAt || this.identification) return this.identification;
    const identification = clusterIdAt(this.address).then(
      (clusterId) => {
        if (this.identification === identification) this.clusterId = clusterId;
      },
      (error: unknown) => {
        logger.debug('the cluster of an API server is unknown', { address: this.address.host, error });
        if (this.identification === identification) this.identification = undefined;
      },
    );
    this.identification = identification;
    return identification;
  }

  forgetCluster(): void {
    this.clusterId = undefined;
    this.identification = undefined;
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
    if (!isAlive) this.forgetCluster();
  }

  private setSlow(isSlow: boolean): void {
    if (isSlow !== this.isSlow) this.options.logger.info('API server changed', { address: this.address.host, isSlow });
    this.isSlow = isSlow;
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
    const timer = timers.after(checkTimeout, () => {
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
