import { BusRequest } from '@orrery/bus/nest';
import { controlv1, statusv1 } from '@orrery/proto';
import type { FaultSeams } from '../faults/fault-seams.ts';
import type { InstanceOrders } from './instance-orders.ts';
import type { InstanceStatus } from './instance-status.ts';

/** What every instance of every service answers on the bus. No module lists it, so that a service's global guards and interceptors leave it alone. */
export class InstanceController {
  constructor(
    private readonly current: InstanceStatus,
    private readonly orders: InstanceOrders,
    private readonly seams: FaultSeams,
  ) {}

  @BusRequest('status.{service}.{instance}', { whileStarting: true })
  status(data: Uint8Array): Uint8Array | Promise<Uint8Array> {
    const { metricsPath } = statusv1.StatusRequest.decode(data);
    const response = (metrics?: string) => statusv1.StatusResponse.encode({ ...this.current.read(), metrics }).finish();
    return metricsPath === undefined ? response() : this.current.metricsPage(metricsPath).then(response);
  }

  @BusRequest('control.{service}.{instance}', { whileStarting: true })
  async control(data: Uint8Array): Promise<Uint8Array> {
    await this.orders.carryOut(controlv1.Request.decode(data));
    return controlv1.Response.encode({}).finish();
  }

  /** The broker lets only the launcher and the dashboard publish here. */
  @BusRequest('chaos.{service}.{instance}', { whileStarting: true })
  chaos(data: Uint8Array): Promise<Uint8Array> {
    return this.seams.answer(data);
  }
}
