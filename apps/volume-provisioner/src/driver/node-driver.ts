import type { PersistentVolume } from '@orrery/api/objects';
import type { ServiceClient } from '@orrery/grpc/plugins';
import type { ControllerDefinition } from '@orrery/proto/csi';
import { driverName } from '../volume-provisioner-config.ts';

type Controller = ServiceClient<ControllerDefinition>;

/** The driver of this node, as controllers see it. */
export class NodeDriver {
  /** Called when the room may have changed. */
  onChange = () => {};

  constructor(
    readonly nodeName: string,
    private readonly controller: Controller,
  ) {}

  /** Handles of volumes and snapshots begin with the name of their node. */
  holds(handle: string | undefined): handle is string {
    return handle?.startsWith(`${this.nodeName}/`) ?? false;
  }

  /** Undefined for a volume of another driver or node. */
  handleOf(volume: PersistentVolume | undefined): string | undefined {
    const csi = volume?.spec.csi;
    return csi?.driver === driverName && this.holds(csi.volumeHandle) ? csi.volumeHandle : undefined;
  }

  async room(): Promise<bigint> {
    return (await this.controller.getCapacity({})).availableCapacity;
  }

  call<T>(work: (controller: Controller) => Promise<T>): Promise<T> {
    return work(this.controller).finally(() => this.onChange());
  }
}
