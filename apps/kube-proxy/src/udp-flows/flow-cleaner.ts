import { CommandNotFoundError, type Logger, type Processes, type RunResult } from '@orrery/runtime';
import { staleFlows, type UdpFronts } from './stale-flows.ts';

/** Has the kernel forget UDP flows to endpoints that are gone. UDP has no end: a client that keeps its port would send there for as long as it sends. */
export class FlowCleaner {
  private cleaned: UdpFronts = new Map();

  /** `prefix`: a command that runs its arguments in the node's network namespace. */
  constructor(
    private readonly processes: Processes,
    private readonly prefix: readonly string[],
    private readonly logger: Logger,
  ) {}

  /** To be called after the rules for `fronts` are in place. */
  async clean(fronts: UdpFronts): Promise<void> {
    const changed = new Map(
      [...fronts].filter(([front, serving]) => serving.join() !== this.cleaned.get(front)?.join()),
    );
    for (const front of this.cleaned.keys()) if (!fronts.has(front)) changed.set(front, []);
    if (changed.size === 0) return;
    const { exitCode, stdout, stderr } = await this.conntrack('-L');
    if (exitCode !== 0)
      this.logger.warn('UDP clients may stay with endpoints that are gone; is conntrack installed?', { stderr });
    // A deletion fails where the flow has ended meanwhile, which is as good.
    for (const { ip, port, endpointIp, endpointPort } of staleFlows(stdout, changed))
      await this.conntrack(
        '-D',
        '--orig-dst',
        ip,
        '--orig-port-dst',
        port,
        '--reply-src',
        endpointIp,
        '--reply-port-src',
        endpointPort,
      );
    this.cleaned = fronts;
  }

  private async conntrack(verb: string, ...conditions: string[]): Promise<RunResult> {
    const [program = '', ...args] = [...this.prefix, 'conntrack', verb, '-p', 'udp', ...conditions];
    try {
      return await this.processes.run(program, args);
    } catch (error) {
      if (!(error instanceof CommandNotFoundError)) throw error;
      return { exitCode: 127, stdout: '', stderr: error.message };
    }
  }
}
