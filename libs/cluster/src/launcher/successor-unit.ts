import { AbortedError, errorMessage, type Milliseconds, type Timers } from '@orrery/runtime';
import type { Unit, UnitHealth, UnitStatus } from '@orrery/service';
import type { Predecessor } from './predecessor.ts';

const lookInterval: Milliseconds = 50;
const retryDelay: Milliseconds = 2_000;

export interface SuccessorParts {
  readonly unit: Unit;
  readonly predecessor: Predecessor;
  readonly timers: Timers;
  /** Called between the end of the old process and the start of the new one. */
  prepare(): Promise<void>;
  /** Health as the running process reports it, old or new. */
  health(): Promise<UnitHealth>;
}

/** A unit whose first start takes the place of the earlier version's process, and ends only when the unit is healthy. */
export class SuccessorUnit implements Unit {
  readonly service: string;
  readonly instance: string;
  private state: 'waiting' | 'replacing' | 'replaced' | 'stopped' = 'waiting';
  private failure = '';

  constructor(private readonly parts: SuccessorParts) {
    this.service = parts.unit.service;
    this.instance = parts.unit.instance;
  }

  get crashAges(): readonly number[] {
    return this.parts.unit.crashAges ?? [];
  }

  async start(): Promise<void> {
    const { unit, predecessor, timers } = this.parts;
    if (this.state !== 'waiting') return unit.start();
    this.state = 'replacing';
    await predecessor.end(this.instance);
    await this.parts.prepare();
    // A failed start would stop the whole cluster. The upgrade waits here instead, and tries again.
    while (!(await this.tryToStart())) await timers.sleep(this.failure ? retryDelay : lookInterval);
    this.state = 'replaced';
    predecessor.onReplaced(this.instance);
  }

  async stop(): Promise<void> {
    if (this.state === 'replacing') this.state = 'stopped';
    await this.parts.unit.stop();
  }

  kill(): Promise<void> {
    return this.parts.unit.kill();
  }

  async status(): Promise<UnitStatus> {
    const { service, instance } = this;
    const processId = this.parts.predecessor.processOf(instance);
    if (processId !== undefined)
      return { service, instance, state: 'running', processId, ...(await this.parts.health()) };
    const status = await this.parts.unit.status();
    return this.failure ? { ...status, state: 'restarting', message: this.failure } : status;
  }

  /** Answers whether the unit is healthy. Throws `AbortedError` once it is to stop. */
  private async tryToStart(): Promise<boolean> {
    const { unit } = this.parts;
    if (this.state === 'stopped') throw new AbortedError(`the upgrade of ${this.instance}`);
    try {
      await unit.start();
      this.failure = '';
      return (await unit.status()).healthy;
    } catch (error) {
      this.failure = errorMessage(error);
      return false;
    }
  }
}
