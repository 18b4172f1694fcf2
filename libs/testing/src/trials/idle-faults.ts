import { type ApiObject, keyOf, type ResourceType } from '@orrery/api/objects';
import type { ApiClient } from '@orrery/client';
import { driftPatch } from './drift.ts';

export const objectFaults = ['delete-owned', 'lost-pod', 'edit-owned'] as const;

/** Does nothing if the object is gone, as after an earlier repair. */
export async function disturbObject(
  api: ApiClient,
  fault: (typeof objectFaults)[number],
  type: ResourceType<ApiObject>,
  object: ApiObject,
): Promise<void> {
  const key = keyOf(object);
  if ((await api.get(type, key)) === undefined) return;
  if (fault === 'edit-owned') await api.patch(type, key, { type: 'strategic', body: driftPatch(object) ?? {} });
  else await api.delete(type, key, fault === 'lost-pod' ? { gracePeriodSeconds: 0 } : undefined);
}

/** The node comes back, because pods with a local volume can run nowhere else. */
export async function loseNode(
  cluster: Record<'crash' | 'start', (unit: string) => Promise<unknown>>,
  node: string,
  advance: (duration: string) => Promise<unknown>,
): Promise<void> {
  await cluster.crash(`kubelet-${node}`);
  for (const untilNotReadyThenEvicted of ['1m', '5m30s']) await advance(untilNotReadyThenEvicted);
  await cluster.start(`kubelet-${node}`);
}

/** `restart` returns what it has changed, if anything. The first restart may do work that was only due later, so only a second one's changes count. */
export async function changesOfIdleRestart<Changes>(
  restart: (isSecond: boolean) => Promise<Changes | undefined>,
): Promise<Changes | undefined> {
  return (await restart(false)) === undefined ? undefined : restart(true);
}
