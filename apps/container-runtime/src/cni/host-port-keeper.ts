import { type FlushMonitor, ruleCheckInterval } from '@orrery/packet-filter';
import { type Host, type Milliseconds, WorkLoop } from '@orrery/runtime';

const retryDelay: Milliseconds = 1_000;

/** The hostPorts of one sandbox. */
export interface MappedPorts {
  /** The sandbox's addresses. */
  readonly ips: readonly string[];
  /** Calls the portmap plugin. That also drops the ports' UDP connections. */
  map(): Promise<unknown>;
}

/**
 * Maps hostPorts again after a firewall reload has flushed their rules. The portmap plugin writes them only once, with the sandbox's ID in a comment.
 * Its `CHECK` needs version 0.4.0 of the specification, and one process for each pod.
 */
export class HostPortKeeper {
  private readonly sandboxes = new Map<string, MappedPorts>();
  /** Those whose rules a listing has shown. */
  private readonly seen = new WeakSet<MappedPorts>();
  private readonly loop: WorkLoop;
  /** Runs only while a sandbox has hostPorts. */
  private monitor: FlushMonitor | undefined;

  constructor(
    /** The rules that lead to hostPorts, as `iptables` or `ip6tables` lists them. Empty where their chain is missing. */
    private readonly listRules: (program: string) => Promise<string>,
    private readonly newMonitor: (onSuspicion: () => void) => FlushMonitor,
    private readonly host: Pick<Host, 'timers' | 'real' | 'logger'>,
  ) {
    const pace = { name: 'hostPorts', interval: ruleCheckInterval, retryDelay };
    this.loop = new WorkLoop(() => this.check(), pace, (host.real ?? host).timers, host.logger);
  }

  keep(id: string, ports: MappedPorts): void {
    this.sandboxes.set(id, ports);
    // Also lists the new rules at once: ports that were never seen are given up if a second flush follows their mapping.
    this.loop.start();
    this.monitor ??= this.newMonitor(() => this.loop.wake());
    this.monitor.start();
  }

  /** Resolves when nothing can map them any more. */
  async forget(id: string): Promise<void> {
    if (this.sandboxes.delete(id)) await (this.sandboxes.size === 0 ? this.stop() : this.loop.settled());
  }

  async stop(): Promise<void> {
    const { monitor } = this;
    this.monitor = undefined;
    await Promise.all([monitor?.stop(), this.loop.stop()]);
  }

  private async check(): Promise<boolean> {
    const { logger } = this.host;
    for (const [id, ports] of await this.unmapped()) {
      if (!this.sandboxes.has(id)) continue;
      await ports.map();
      await this.unmapped();
      if (this.seen.has(ports)) logger.warn("a pod's hostPorts had lost their rules, and were mapped again", { id });
      else {
        // The plugin may write nftables, or use another iptables than this host's.
        logger.warn("iptables does not list a pod's hostPorts, so they will not survive a firewall reload", { id });
        this.sandboxes.delete(id);
      }
    }
    return true;
  }

  private async unmapped(): Promise<Map<string, MappedPorts>> {
    const programsOf = ({ ips }: MappedPorts) => ips.map((ip) => (ip.includes(':') ? 'ip6tables' : 'iptables'));
    const sandboxes = [...this.sandboxes];
    const rules = new Map<string, string>();
    for (const program of new Set(sandboxes.flatMap(([, ports]) => programsOf(ports))))
      rules.set(program, await this.listRules(program));
    const unmapped = new Map<string, MappedPorts>();
    for (const [id, ports] of sandboxes) {
      // A `hostIP` has rules in only one family.
      if (programsOf(ports).some((program) => rules.get(program)?.includes(id))) this.seen.add(ports);
      else unmapped.set(id, ports);
    }
    return unmapped;
  }
}
