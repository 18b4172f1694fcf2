import { type IpFamily, needsClusterIp, needsHealthCheckPort, type Service, unknownFailure } from '@orrery/api';
import { allocatesNodePorts } from '@orrery/api/objects';
import { type AddressSource, AllocationError } from './address-allocator.ts';
import type { ClaimOwner } from './address-claims.ts';
import { claimedIp } from './service-plan.ts';

type Spec = Service['spec'];

/** An allocation that failed, with the field that asked for it. */
export class FieldFailure extends Error {
  override readonly name = 'FieldFailure';
  constructor(
    readonly field: string,
    readonly value: unknown,
    cause: AllocationError,
  ) {
    super(cause.message, { cause });
  }
}

/** Fills in the addresses of one write of a Service. Changes of immutable ones are left to validation. */
export class ServiceAllocation {
  /** What to release if the write fails. */
  readonly claimed: { ips: string[]; ports: number[] } = { ips: [], ports: [] };

  constructor(
    private readonly spec: Spec,
    private readonly owner: ClaimOwner,
    private readonly source: AddressSource,
  ) {}

  async run(old: Spec | undefined): Promise<void> {
    const { spec } = this;
    if (needsClusterIp(spec) && spec.clusterIP !== 'None' && old?.clusterIP !== 'None')
      await this.clusterIps(old?.clusterIPs?.length ?? 0);
    if (spec.type === 'NodePort' || spec.type === 'LoadBalancer')
      await (old ? this.changedNodePorts(old) : this.newNodePorts());
    if (needsHealthCheckPort(spec) && !(old && needsHealthCheckPort(old))) await this.healthCheckPort();
  }

  private async clusterIps(heldCount: number): Promise<void> {
    const { spec, source, owner } = this;
    const ips = [...(spec.clusterIPs ?? [])];
    for (const [i, family] of (spec.ipFamilies ?? []).entries()) {
      if (i < heldCount) continue;
      const wanted = ips[i];
      if (wanted) await asField('spec.clusterIPs', ips, source.takeIp(wanted, owner));
      const ip = wanted || (await source.anyIp(family as IpFamily, owner));
      this.claimed.ips.push(claimedIp(ip));
      ips[i] = ip;
    }
    spec.clusterIPs = ips;
    spec.clusterIP = ips[0];
  }

  /** On creation, only ports with the same number (TCP and UDP) can share a node port, and they do by default. */
  private async newNodePorts(): Promise<void> {
    const { ports = [] } = this.spec;
    const requested = new Map(
      ports
        .filter(({ nodePort }) => nodePort)
        .map(({ port, nodePort }) => [port, nodePort] as const)
        .reverse(),
    );
    const shared = new Map<number, number>();
    for (const [i, port] of ports.entries()) {
      if (!port.nodePort && !allocatesNodePorts(this.spec)) continue;
      const first = shared.get(port.port) ?? (await this.nodePort(requested.get(port.port), i));
      shared.set(port.port, first);
      port.nodePort ||= first;
      if (port.nodePort !== first) await this.nodePort(port.nodePort, i);
    }
  }

  private async changedNodePorts(old: Spec): Promise<void> {
    const held = new Set(old.ports?.map(({ nodePort }) => nodePort));
    const opened = new Set<string>();
    for (const [i, port] of (this.spec.ports ?? []).entries()) {
      if (!port.nodePort && !allocatesNodePorts(this.spec)) continue;
      if (!port.nodePort || !held.has(port.nodePort)) port.nodePort = await this.nodePort(port.nodePort, i);
      held.add(port.nodePort);
      const key = `{${port.protocol} ${port.nodePort}}`;
      if (opened.has(key)) throw unknownFailure(`duplicate nodePort: ${key}`);
      opened.add(key);
    }
  }

  private async healthCheckPort(): Promise<void> {
    const wanted = this.spec.healthCheckNodePort;
    try {
      this.spec.healthCheckNodePort = await this.claimPort(wanted, 'spec.healthCheckNodePort');
    } catch (error) {
      if (!(error instanceof FieldFailure)) throw error;
      // Upstream has no field to blame here.
      throw new AllocationError(`failed to allocate requested HealthCheck NodePort ${wanted}: ${error.message}`);
    }
  }

  private nodePort(wanted: number | undefined, index: number): Promise<number> {
    return this.claimPort(wanted, `spec.ports[${index}].nodePort`);
  }

  private async claimPort(wanted: number | undefined, field: string): Promise<number> {
    if (wanted) await asField(field, wanted, this.source.takePort(wanted, this.owner));
    const port = wanted || (await this.source.anyPort(this.owner));
    this.claimed.ports.push(port);
    return port;
  }
}

async function asField(field: string, value: unknown, work: Promise<void>): Promise<void> {
  try {
    await work;
  } catch (error) {
    throw error instanceof AllocationError ? new FieldFailure(field, value, error) : error;
  }
}
