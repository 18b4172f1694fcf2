import type { ApiClient } from '@orrery/client';
import type { Build } from '../local-process/binary-watch.driver.ts';
import type { SupervisedBinary, SupervisedOrder } from './supervised-binary.driver.ts';

interface MappedContainer {
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
  readonly build: Build;
}

/** The real containers of a cluster that have a local binary, by id, until the kubelet removes them. */
export class BinariesInImages {
  private readonly containers = new Map<string, MappedContainer>();
  private readonly supervised = new Map<string, SupervisedBinary>();
  private readonly exited = new Set<string>();

  constructor(private readonly client: () => ApiClient | Promise<ApiClient> | undefined) {}

  get running(): MappedContainer[] {
    return [...this.containers].flatMap(([id, container]) => (this.exited.has(id) ? [] : container));
  }

  buildOf(id: string): Build | undefined {
    return this.containers.get(id)?.build;
  }

  /** After a rebuild, it releases the Leases that the previous process held under the pod's `hostname`. */
  async add(id: string, added: MappedContainer, hostname: string): Promise<void> {
    const { namespace, pod, container, build } = added;
    const previous = [...this.containers.values()].findLast(
      (one) => one.namespace === namespace && one.pod === pod && one.container === container,
    );
    this.containers.set(id, added);
    const api = previous && previous.build !== build && hostname !== '' && (await this.client());
    // A Lease that is not released expires.
    if (api)
      await Promise.allSettled([(await import('./release-leases.ts')).releaseLeases(api, { namespace, hostname })]);
  }

  /** For a container whose mapping has a supervisor. Throws `CriError`. */
  async supervise(order: SupervisedOrder): Promise<void> {
    const { prepareSupervisedBinary } = await import('./supervised-binary.driver.ts');
    this.supervised.set(order.plan.id, await prepareSupervisedBinary(order));
  }

  supervisedOf(id: string): SupervisedBinary | undefined {
    return this.supervised.get(id);
  }

  noteExit(id: string): void {
    if (this.containers.has(id)) this.exited.add(id);
  }

  remove(id: string): void {
    this.containers.delete(id);
    this.supervised.delete(id);
    this.exited.delete(id);
  }
}
