import { type IPAddress, keyOf, type ResourceInfo, type ResourceTable, Service, storageKey } from '@orrery/api';
import { type Host, parseTime, type Timer } from '@orrery/runtime';
import type { ObjectCache } from '../cache/object-cache.ts';
import type { AddressClaims, ClaimOwner } from './address-claims.ts';
import { heldBy } from './service-plan.ts';

const intervalMs = 3 * 60_000;
/** A claim this young may belong to a Service that is being written. */
const usualGraceMs = 60_000;

/** Brings claims and Services together again after a crash between the two: lost claims are made, orphaned ones given back. */
export class AddressRepair {
  private readonly services: ResourceInfo;
  private timer: Timer | undefined;
  private running: Promise<void> = Promise.resolve();

  constructor(
    table: ResourceTable,
    private readonly claims: AddressClaims,
    private readonly cache: ObjectCache,
    private readonly host: Host,
  ) {
    this.services = table.mustFind(Service);
  }

  /** Resolves after the first repair; a failure is logged. */
  async start(): Promise<void> {
    this.runSafely();
    this.timer = this.host.timers.every(intervalMs, () => this.runSafely());
    await this.running;
  }

  async stop(): Promise<void> {
    this.timer?.cancel();
    this.timer = undefined;
    await this.running;
  }

  /** `graceMs` may be 0 only while no Service is being written. */
  async run(graceMs = usualGraceMs): Promise<void> {
    await this.repairIps(graceMs);
    await this.repairPorts(graceMs);
  }

  private runSafely(): void {
    this.running = this.running
      .then(() => this.run())
      .catch((error: unknown) => this.host.logger.warn('service addresses could not be checked', { error }));
  }

  private async repairIps(graceMs: number): Promise<void> {
    const claimed = this.cache.resource('networking.k8s.io', 'ipaddresses').range('');
    const known = new Set(claimed.map(({ object }) => object.metadata.name));
    for (const { object } of this.cache.resource('', 'services').range('')) {
      for (const ip of heldBy(object as Service).ips) {
        if (!known.has(ip)) await this.claims.claimIp(ip, keyOf(object as Service));
      }
    }
    for (const { object } of claimed) {
      const { parentRef } = (object as IPAddress).spec;
      if (parentRef?.resource !== 'services' || this.isYoung(parseTime(object.metadata.creationTimestamp), graceMs))
        continue;
      const service = this.service({ namespace: parentRef.namespace ?? '', name: parentRef.name ?? '' });
      if (service === undefined || !heldBy(service).ips.includes(object.metadata.name)) {
        await this.claims.releaseIp(object.metadata.name);
      }
    }
  }

  private async repairPorts(graceMs: number): Promise<void> {
    const known = new Set<number>();
    for (const claim of await this.claims.claimedPorts()) {
      const service = this.service(claim);
      const isHeld = service && heldBy(service).ports.includes(claim.port);
      if (isHeld || this.isYoung(claim.claimedAtMs, graceMs)) known.add(claim.port);
      else await this.claims.releasePort(claim.port);
    }
    for (const { object } of this.cache.resource('', 'services').range('')) {
      for (const port of heldBy(object as Service).ports) {
        if (!known.has(port)) await this.claims.claimPort(port, keyOf(object as Service));
      }
    }
  }

  private service({ namespace, name }: ClaimOwner): Service | undefined {
    const key = storageKey(this.services, namespace, name);
    return this.cache.resource('', 'services').get(key)?.object as Service | undefined;
  }

  private isYoung(atMs: number | undefined, graceMs: number): boolean {
    return graceMs > 0 && atMs !== undefined && this.host.clock.now() - atMs < graceMs;
  }
}
