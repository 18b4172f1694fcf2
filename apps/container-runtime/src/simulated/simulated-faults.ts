import type { ContainerScript } from '@orrery/api/simulation';
import type { Fault } from '@orrery/proto/chaos';
import { OrderRefusedError, type Revert } from '@orrery/service';

export const usualMemoryBytes = 8 * 1024 * 1024;

/** The faults of a node's simulated pods. `cpu` and `memory` add to the usage that rules give a container. */
export class SimulatedFaults {
  /** By the id of a sandbox or container. */
  private readonly active = new Map<string, readonly Fault[]>();

  /** Throws `OrderRefusedError`. */
  add(fault: Fault, ids: readonly string[]): Revert {
    const { kind, inbound, outbound, sourceIps, rate } = fault;
    const isWhole = inbound && outbound && sourceIps.length === 0 && rate === 1;
    if (!['cpu', 'memory'].includes(kind) && !(isWhole && ['cut', 'dns-error'].includes(kind)))
      throw new OrderRefusedError(
        'simulated pods have no packets: they take cut and dns-error, without peer, direction or rate',
      );
    for (const id of ids) this.active.set(id, [...(this.active.get(id) ?? []), fault]);
    return () => {
      for (const id of ids) {
        const others = this.active.get(id)?.filter((other) => other !== fault) ?? [];
        if (others.length > 0) this.active.set(id, others);
        else this.active.delete(id);
      }
    };
  }

  has(sandboxId: string, kind: 'cut' | 'dns-error'): boolean {
    return this.active.get(sandboxId)?.some((fault) => fault.kind === kind) === true;
  }

  usageOf(containerId: string, script: ContainerScript): Pick<ContainerScript, 'memoryBytes' | 'milliCores'> {
    let { memoryBytes, milliCores } = script;
    for (const { kind, rate, megabytes } of this.active.get(containerId) ?? []) {
      if (kind === 'cpu') milliCores += rate * 1000;
      else memoryBytes = (memoryBytes ?? usualMemoryBytes) + megabytes * 2 ** 20;
    }
    return { memoryBytes, milliCores };
  }
}
