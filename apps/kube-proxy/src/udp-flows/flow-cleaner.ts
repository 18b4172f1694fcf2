import type { RoutedPort } from '@orrery/api/routing';
import type { IpFamily } from '@orrery/packet-filter';
import type { Logger, RunResult } from '@orrery/runtime';
import { Claims } from '../data-plane/claims.ts';
import type { DataPlane } from '../data-plane/data-plane.ts';
import type { NodePrograms } from '../node-programs/node-programs.ts';
import { staleFlows, type UdpFront, udpFronts } from './stale-flows.ts';

/**
 * Wraps a plane, and after each commit has the kernel forget UDP flows to endpoints that are gone. UDP has no end: a client that keeps its port would send
 * there for as long as it sends.
 */
export class FlowCleaner implements DataPlane {
  private readonly fronts = new Claims<UdpFront>(({ front }) => front);

  constructor(
    private readonly rules: DataPlane,
    private readonly programs: NodePrograms,
    private readonly family: IpFamily,
    private readonly logger: Logger,
  ) {}

  set(service: string, ports: readonly RoutedPort[], nodeIp: string | undefined): void {
    this.rules.set(service, ports, nodeIp);
    this.fronts.set(service, ports.flatMap(udpFronts));
  }

  async commit(): Promise<void> {
    await this.rules.commit();
    const changed = new Map(
      this.fronts.takeChanges().map(({ before, after }) => [(after ?? before)?.front ?? '', after?.serving ?? []]),
    );
    if (changed.size === 0) return;
    const { exitCode, stdout, stderr } = await this.conntrack('-L');
    if (exitCode !== 0)
      this.logger.warn('UDP clients may stay with endpoints that are gone; is conntrack installed?', { stderr });
    for (const { ip, port, endpointIp, endpointPort } of staleFlows(stdout, changed)) {
      const original = ['--orig-dst', ip, '--orig-port-dst', port];
      // A deletion fails where the flow has ended meanwhile, which is as good.
      await this.conntrack('-D', ...original, '--reply-src', endpointIp, '--reply-port-src', endpointPort);
    }
  }

  doubt(): void {
    this.rules.doubt();
  }

  suspect(): void {
    this.rules.suspect?.();
  }

  private conntrack(verb: string, ...conditions: string[]): Promise<RunResult> {
    return this.programs.attempt(['conntrack', verb, '-f', this.family.toLowerCase(), '-p', 'udp', ...conditions]);
  }
}
