import { decodeObject, Pod } from '@orrery/api/objects';
import type { ApiClient } from '@orrery/client';
import type { Host, Milliseconds } from '@orrery/runtime';

/** Without one more pod becoming Ready. */
const patience: Milliseconds = 90_000;
const namesMax = 5;

/** As `VolumeData.awaitPods`. A restored status says Ready before any container runs, so users could not wait for this themselves. */
export async function awaitPods(
  api: ApiClient,
  { clock, timers }: Pick<Host, 'clock' | 'timers'>,
  objects: readonly { key: string; value: Uint8Array }[],
  signal?: AbortSignal,
): Promise<string[]> {
  const pods = objects.flatMap(({ key, value }) =>
    key.startsWith('/registry/core/pods/') ? decodeObject<Pod>(value) : [],
  );
  const awaited = pods.filter((pod) => isReady(pod) && !pod.metadata.annotations?.['kubernetes.io/config.mirror']);
  const before = new Map(awaited.map((pod) => [pod.metadata.uid, firstContainerOf(pod)]));
  const isPending = (pod: Pod): boolean =>
    before.has(pod.metadata.uid) &&
    !['Succeeded', 'Failed'].includes(pod.status.phase ?? '') &&
    (!isReady(pod) || firstContainerOf(pod) === before.get(pod.metadata.uid));
  for (
    let [fewest, since] = [before.size, clock.monotonic()];
    !signal?.aborted;
    await timers.sleep(50 + 2 * pods.length)
  ) {
    const pending = (await api.list(Pod)).items.filter(isPending);
    if (pending.length === 0) break;
    if (pending.length < fewest) [fewest, since] = [pending.length, clock.monotonic()];
    if (clock.monotonic() - since < patience) continue;
    const names = pending.slice(0, namesMax).map(({ metadata }) => `${metadata.namespace}/${metadata.name}`);
    return [`${pending.length} of the pods that were Ready are not Ready again: ${names.join(', ')}`];
  }
  return [];
}

function isReady({ status }: Pod): boolean {
  return status.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True') ?? false;
}

function firstContainerOf({ status }: Pod): string | undefined {
  return status.containerStatuses?.[0]?.containerID;
}
