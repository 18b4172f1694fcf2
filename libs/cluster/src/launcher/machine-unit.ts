import type { Unit } from '@orrery/service';

/** All that one machine of `--topology ha` carries. */
export class MachineUnit implements Pick<Unit, 'start' | 'stop' | 'kill'> {
  constructor(private readonly units: readonly Unit[]) {}

  async start(): Promise<void> {
    await Promise.all(this.units.map((unit) => unit.start()));
  }

  async stop(): Promise<void> {
    for (const unit of this.units.toReversed()) await unit.stop();
  }

  /** Ends all processes in one moment. Unlike a single process, a machine stays away until it is started. */
  async kill(): Promise<void> {
    await Promise.all(this.units.flatMap((unit) => [unit.kill(), unit.stop()]));
  }
}
