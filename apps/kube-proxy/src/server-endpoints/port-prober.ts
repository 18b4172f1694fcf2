import type { Host, Milliseconds, Timer } from '@orrery/runtime';
import type { PortState } from '@orrery/service';

export interface Target {
  readonly address: string;
  readonly port: number;
}

export type Probe = (address: string, port: number) => Promise<PortState>;

/** From the end of one probe to the start of the next. */
const probeInterval: Milliseconds = 750;
/** Further targets are not probed, and have no state. */
const targetsMax = 256;

interface Watch {
  state?: PortState;
  timer?: Timer;
}

/** Probes TCP ports again and again. It needs no API server, so it works while storage elects a leader. */
export class PortProber {
  private readonly watches = new Map<string, Watch>();
  private isStopped = false;

  constructor(
    private readonly host: Pick<Host, 'timers' | 'real'>,
    private readonly probe: Probe,
    private readonly onChange: (target: Target, state: PortState, before: PortState | undefined) => void,
  ) {}

  /** Replaces the targets. Those that stay keep their state. */
  watch(targets: readonly Target[]): void {
    const distinct = new Map(targets.map((target) => [idOf(target), target]));
    const wanted = new Map([...distinct].slice(0, this.isStopped ? 0 : targetsMax));
    for (const [id, { timer }] of this.watches) {
      if (wanted.has(id)) continue;
      timer?.cancel();
      this.watches.delete(id);
    }
    for (const [id, target] of wanted) {
      if (this.watches.has(id)) continue;
      const watch = {};
      this.watches.set(id, watch);
      void this.run(target, watch);
    }
  }

  /** `undefined` until the first probe has ended. */
  stateOf(target: Target): PortState | undefined {
    return this.watches.get(idOf(target))?.state;
  }

  stop(): void {
    this.isStopped = true;
    this.watch([]);
  }

  private async run(target: Target, watch: Watch): Promise<void> {
    const state = await this.probe(target.address, target.port);
    if (this.watches.get(idOf(target)) !== watch) return;
    const before = watch.state;
    watch.state = state;
    watch.timer = (this.host.real ?? this.host).timers.after(probeInterval, () => void this.run(target, watch));
    if (state !== before) this.onChange(target, state, before);
  }
}

function idOf({ address, port }: Target): string {
  return `${address}:${port}`;
}
