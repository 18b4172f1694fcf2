import type { Disk } from '@orrery/runtime';
import { type NodeNetwork, NodeNetworkError } from './node-network.ts';

/** Switches kernel parameters on, and notes their former values in a file so that another process can put them back. */
export class KernelParameters {
  /** Without a `disk` nothing is noted: the parameters of a namespace end with it. */
  constructor(
    private readonly network: NodeNetwork,
    private readonly disk: Disk | undefined,
    private readonly file = 'kernel-parameters.json',
  ) {}

  /** Answers the errors of those `optional` ones that cannot be set, by path. */
  async enable(needed: readonly string[], optional: readonly string[]): Promise<Map<string, NodeNetworkError>> {
    const before: Record<string, string> = {};
    const refused = new Map<string, NodeNetworkError>();
    try {
      for (const path of needed) before[path] = await this.network.setParameter(path, '1');
      for (const path of optional) {
        try {
          before[path] = await this.network.setParameter(path, '1');
        } catch (error) {
          if (!(error instanceof NodeNetworkError)) throw error;
          refused.set(path, error);
        }
      }
    } finally {
      // Earlier notes win: after a restart the values found are our own.
      await this.disk?.writeFile(this.file, Buffer.from(JSON.stringify({ ...before, ...(await this.noted()) })));
    }
    return refused;
  }

  async restore(): Promise<void> {
    for (const [path, value] of Object.entries(await this.noted())) await this.network.setParameter(path, value);
    await this.disk?.remove(this.file);
  }

  private async noted(): Promise<Record<string, string>> {
    const content = await this.disk?.readFile(this.file);
    const noted = content ? JSON.parse(Buffer.from(content).toString('utf8')) : {};
    // Older data folders hold only the value of IPv4 forwarding.
    return typeof noted === 'number' ? { [forwarding.IPv4]: String(noted) } : noted;
  }
}

export const forwarding = { IPv4: 'net/ipv4/ip_forward', IPv6: 'net/ipv6/conf/all/forwarding' };
