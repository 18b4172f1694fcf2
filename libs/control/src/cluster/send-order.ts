import { controlv1, encodeMessage } from '@orrery/proto';
import type { Milliseconds } from '@orrery/runtime';
import type { ControlledCluster, ControlledUnit } from './controlled-cluster.ts';

export type Order = NonNullable<controlv1.Request['order']>;

/** Resolves when the instance has carried the order out. Rejects as `Bus.request` does. */
export async function sendOrder(
  { bus, subjects }: ControlledCluster,
  { service, instance }: ControlledUnit,
  order: Order,
  timeoutMs: Milliseconds,
): Promise<void> {
  await bus.request(subjects.control(service, instance), encodeMessage(controlv1.Request, { order }), { timeoutMs });
}
