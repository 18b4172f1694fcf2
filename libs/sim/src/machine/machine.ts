import type { Bus } from '@orrery/bus';
import { type Host, Life, type LogFields, SeededIds, SeededRandom, type VirtualTime } from '@orrery/runtime';
import { SimulatedDisk } from '../disk/simulated-disk.ts';
import type { SimulatedNetwork } from '../network/simulated-network.ts';
import { StoryLogger } from '../story/story-logger.ts';
import { SkewedClock } from './skewed-clock.ts';

/** Clocks of real machines differ by less. */
const CLOCK_DRIFT_MAX = 0.005;

/** What a machine runs: a service, or a part of one. */
export interface Program {
  /** Resolves when it is ready for work. */
  start(): Promise<void>;
  /** In good order. */
  stop(): Promise<void>;
}

export interface MachineParts<P extends Program> {
  readonly name: string;
  readonly seed: number;
  readonly time: VirtualTime;
  readonly network: SimulatedNetwork;
  /** Called for each start. */
  readonly program: (host: Host, bus: Bus, machine: Machine<P>) => P;
  readonly log: (machine: string, level: 'info' | 'warn' | 'error', message: string, fields: LogFields) => void;
  /** The program could not start. */
  readonly died: (machine: Machine<P>, reason: unknown) => void;
}

/** A machine that runs one program, again and again: with a clock, a disk and a connection of its own. */
export class Machine<P extends Program> {
  readonly name: string;
  readonly clock: SkewedClock;
  readonly disk: SimulatedDisk;
  /** Its disk was damaged, and its program has not been healthy since. */
  isDamaged = false;
  /** Its disk has been emptied once: what is on it came after that. */
  isRenewed = false;
  /** An operator is at work: nobody else starts it. */
  isAway = false;
  #lives = 0;
  #life: Life | undefined;
  #program: P | undefined;
  /** The life that an operator is ending. */
  #ending: Life | undefined;

  constructor(private readonly parts: MachineParts<P>) {
    this.name = parts.name;
    const random = new SeededRandom(`${parts.seed}/${parts.name}`);
    this.clock = new SkewedClock(parts.time, 1 + (2 * random.next() - 1) * CLOCK_DRIFT_MAX);
    this.disk = new SimulatedDisk(parts.time, new SeededRandom(`${parts.seed}/${parts.name}/disk`));
  }

  /** What runs on it now. */
  get program(): P | undefined {
    return this.#program;
  }

  start(): void {
    if (this.#life !== undefined || this.isAway) return;
    const { name, seed, network, log, died } = this.parts;
    const id = `${seed}/${name}/${++this.#lives}`;
    const life = new Life(this.clock);
    const logger = new StoryLogger((level, message, fields) => {
      if (!life.isOver) log(name, level, message, fields);
    });
    const host: Host = {
      clock: this.clock,
      timers: life.timers,
      random: new SeededRandom(id),
      ids: new SeededIds(id),
      logger,
      disk: this.disk.mount(life),
      death: life.death,
    };
    const program = this.parts.program(host, network.connect(name, life, logger), this);
    this.#life = life;
    this.#program = program;
    program.start().catch((reason: unknown) => {
      // Who is stopped while it starts does not die of that.
      if (!life.isOver && life !== this.#ending) died(this, reason);
    });
  }

  /** The process ends without a word. With `power` the machine does, and what the disk had not synced is in danger. */
  kill(options: { readonly power: boolean }): void {
    this.#life?.end();
    this.#life = undefined;
    this.#program = undefined;
    if (options.power) this.disk.crash();
  }

  /** The process ends as an operator asks it to. */
  async stop(end: (program: P) => Promise<void> = (program) => program.stop()): Promise<void> {
    const life = this.#life;
    this.#ending = life;
    if (this.#program !== undefined) await end(this.#program);
    if (life !== undefined && life === this.#life) this.kill({ power: false });
  }

  /** As an operator who has lost a machine: an empty disk, to be filled by the others. Not while it runs. */
  renew(): void {
    this.disk.wipe();
    this.isRenewed = true;
  }

  pause(): void {
    this.#life?.pause();
  }

  resume(): void {
    this.#life?.resume();
  }
}
