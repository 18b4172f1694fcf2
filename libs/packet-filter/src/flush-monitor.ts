import {
  backoffDelay,
  errorMessage,
  type Host,
  type Milliseconds,
  type Processes,
  sleepOrStop,
  type Timer,
} from '@orrery/runtime';

/** The monitor buffers its output without `stdbuf`, and outlives a killed parent without `setpriv`. */
const monitorCommand = ['setpriv', '--pdeathsig=KILL', 'stdbuf', '-oL', 'xtables-monitor', '--event'];
/** Every flush of a table deletes the jumps in its built-in chains. Ordinary writes of our own chains do not. */
const jumpDeletion = /^ EVENT: -[46] -t \S+ -D (PREROUTING|INPUT|FORWARD|OUTPUT|POSTROUTING) /;
/** The monitor exits with this when a large transaction overflows its socket, so it never reads all of one. */
const overflow = 'cannot receive from nfnetlink socket';
/** Lets the next command of a firewall's script run first: `iptables -X` fails for a chain that we have filled again. */
const settleDelay: Milliseconds = 100;
/** The monitor does not report when it has subscribed. It is taken to have done so after this time. */
const startTime: Milliseconds = 1_000;
const failureBackoff = { initialMs: startTime, maxMs: 3_600_000 };

/** Reports that rules of a network namespace may have been flushed, in either IP family. It sees nothing of legacy iptables. Starts once. */
export class FlushMonitor {
  private readonly stopping = new AbortController();
  private readonly signal: AbortSignal;
  private readonly time: Pick<Host, 'clock' | 'timers'>;
  private running: Promise<void> | undefined;
  private notice: Timer | undefined;

  /** `prefix`: as for `IptablesPacketFilter`, and it must not fork. `onSuspicion` also follows large writes that removed nothing, so it has to be cheap. */
  constructor(
    private readonly processes: Processes,
    private readonly prefix: readonly string[],
    private readonly host: Pick<Host, 'clock' | 'timers' | 'real' | 'logger' | 'death'>,
    private readonly onSuspicion: () => void,
  ) {
    this.signal = AbortSignal.any([this.stopping.signal, host.death ?? []].flat());
    this.time = host.real ?? host;
  }

  start(): void {
    this.running ??= this.keepRunning();
  }

  /** Resolves when the process has exited. */
  async stop(): Promise<void> {
    this.stopping.abort();
    this.notice?.cancel();
    await this.running;
  }

  private async keepRunning(): Promise<void> {
    const { signal } = this;
    const { clock, timers } = this.time;
    for (let failures = 0; !signal.aborted;) {
      const startedAt = clock.monotonic();
      // For a flush before the subscription.
      const started = timers.after(startTime, () => this.suspect());
      const complaint = await this.run().catch(errorMessage);
      started.cancel();
      if (signal.aborted) return;
      if (complaint.includes(overflow) || clock.monotonic() - startedAt >= startTime) {
        failures = 0;
        this.suspect();
      } else {
        if (failures === 0)
          this.host.logger.warn('cannot monitor iptables: flushed rules return within 30 seconds', { complaint });
        await sleepOrStop(timers, backoffDelay(failureBackoff, failures++), signal);
      }
    }
  }

  /** Resolves with the last line of stderr when the monitor has exited. */
  private async run(): Promise<string> {
    const [program = '', ...args] = [...this.prefix, ...monitorCommand];
    let complaint = '';
    const child = await this.processes.spawn(program, args, {
      stdout: (line) => {
        if (jumpDeletion.test(line)) this.suspect();
      },
      stderr: (line) => {
        complaint = line;
      },
    });
    const kill = (): void => child.kill('SIGKILL');
    this.signal.addEventListener('abort', kill);
    if (this.signal.aborted) kill();
    await child.exited;
    this.signal.removeEventListener('abort', kill);
    return complaint;
  }

  private suspect(): void {
    if (this.signal.aborted) return;
    this.notice ??= this.time.timers.after(settleDelay, () => {
      this.notice = undefined;
      this.onSuspicion();
    });
  }
}
