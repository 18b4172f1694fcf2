import {
  type ApiObject,
  type FieldError,
  inRelease,
  internal,
  invalid,
  invalidValue,
  needsClusterIp,
  type ResourceInfo,
  releaseOf,
  Service,
  validateClusterIps,
} from '@orrery/api';
import { awaited, type Task } from '@orrery/runtime';
import { isOf } from '../admission/admission-subject.ts';
import type { Undo, WriteHook } from '../registry/write-hook.ts';
import { type AddressAllocator, AllocationError } from './address-allocator.ts';
import type { AddressClaims } from './address-claims.ts';
import { DryRunAddresses } from './dry-run-addresses.ts';
import { FieldFailure, ServiceAllocation } from './service-allocation.ts';
import { settleIpFamilies } from './service-ip-families.ts';
import { type HeldAddresses, heldBy } from './service-plan.ts';

/** Gives Services their cluster IPs and node ports before they are written, and takes them back after. */
export class ServiceAddressHook implements WriteHook {
  constructor(
    private readonly allocator: AddressAllocator,
    private readonly claims: AddressClaims,
  ) {}

  *beforeCreate(info: ResourceInfo, object: ApiObject, dryRun: boolean): Task<readonly Undo[]> {
    return isOf(info, Service) ? yield* awaited(this.allocate(info, object as Service, undefined, dryRun)) : [];
  }

  *beforeUpdate(info: ResourceInfo, object: ApiObject, old: ApiObject, dryRun: boolean): Task<readonly Undo[]> {
    return isOf(info, Service) ? yield* awaited(this.allocate(info, object as Service, old as Service, dryRun)) : [];
  }

  *afterUpdate(info: ResourceInfo, object: ApiObject, old: ApiObject): Task<void> {
    if (!isOf(info, Service)) return;
    const kept = heldBy(object as Service);
    const before = heldBy(old as Service);
    yield* awaited(
      this.release({
        ips: before.ips.filter((ip) => !kept.ips.includes(ip)),
        ports: before.ports.filter((port) => !kept.ports.includes(port)),
      }),
    );
  }

  async afterDelete(info: ResourceInfo, object: ApiObject): Promise<void> {
    if (isOf(info, Service)) await this.release(heldBy(object as Service));
  }

  private async release({ ips, ports }: HeldAddresses): Promise<void> {
    for (const ip of ips) await this.claims.releaseIp(ip);
    for (const port of ports) await this.claims.releasePort(port);
  }

  /** Claims what the Service wants beyond what it holds. On failure nothing stays claimed. */
  private async allocate(
    info: ResourceInfo,
    service: Service,
    old: Service | undefined,
    dryRun: boolean,
  ): Promise<Undo[]> {
    const { namespace = '', name } = service.metadata;
    const refuse = (findings: readonly FieldError[]) => {
      if (findings.length > 0) throw invalid(info, name, findings);
    };
    if (needsClusterIp(service.spec)) {
      // Upstream looks at addresses before it gives any away, and at the rest of the Service only then.
      refuse(inRelease(releaseOf(info), () => validateClusterIps(service.spec, old?.spec)));
      refuse(settleIpFamilies(service, old, this.allocator.families));
    }
    const source = dryRun ? new DryRunAddresses(this.allocator, this.claims) : this.allocator;
    const allocation = new ServiceAllocation(service.spec, { namespace, name }, source);
    const undo = dryRun ? [] : [() => this.release(allocation.claimed)];
    try {
      await allocation.run(old?.spec);
      return undo;
    } catch (error) {
      for (const step of undo) await step();
      if (error instanceof FieldFailure) refuse([invalidValue(error.field, error.value, error.message)]);
      throw error instanceof AllocationError ? internal(error) : error;
    }
  }
}
