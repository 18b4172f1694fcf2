import { type ApiObject, EndpointSlice, Pod, Service } from '@orrery/api/objects';
import type { Milliseconds } from '@orrery/runtime';
import { adminClient } from '../cluster/admin-client.ts';
import type { ControlledCluster } from '../cluster/controlled-cluster.ts';
import { sendOrder } from '../cluster/send-order.ts';
import { someOf } from '../cluster/some-of.ts';
import { RestoredPods } from './restored-pods.ts';
import type { Snapshot } from './snapshot-file.ts';

/** Without one more pod becoming Ready. */
const podTimeout: Milliseconds = 90_000;
/** For the EndpointSlices, and for each service that acts on them. */
const networkTimeout: Milliseconds = 20_000;

export interface RestoreOutcome {
  /** The pods that do not serve as they did when they were saved. */
  readonly unready: string[];
  /** The same for Services. */
  readonly stale: string[];
  /** What else differs. */
  readonly notices: string[];
}

/** Resolves when the pods that were Ready in a snapshot with volumes are so again in new containers, and their Services lead to them. */
export async function awaitRestored(
  cluster: ControlledCluster,
  snapshot: Snapshot,
  signal: AbortSignal,
): Promise<RestoreOutcome> {
  const api = adminClient(cluster);
  const restored = new RestoredPods(snapshot);
  let pods: readonly Pod[] = [];
  let slices: readonly EndpointSlice[] = [];
  const untilNone = async (timeout: Milliseconds, pending: () => Promise<readonly ApiObject[]>): Promise<string[]> => {
    const { clock } = cluster.host;
    for (let [fewest, since] = [Number.POSITIVE_INFINITY, 0]; ; await cluster.wait(25 + 2 * pods.length, signal)) {
      signal.throwIfAborted();
      pods = (await api.list(Pod)).items;
      const left = await pending();
      if (left.length < fewest) [fewest, since] = [left.length, clock.monotonic()];
      if (left.length === 0 || clock.monotonic() - since >= timeout)
        return left.map(({ metadata }) => `${metadata.namespace}/${metadata.name}`);
    }
  };
  const unready = await untilNone(podTimeout, async () => restored.unready(pods));
  let behind: string[] = [];
  const staleServices = async () => {
    slices = (await api.list(EndpointSlice)).items;
    return restored.staleServices(pods, (await api.list(Service)).items, slices);
  };
  const stale = await untilNone(networkTimeout, async () => {
    const before = await staleServices();
    if (before.length > 0) return before;
    behind = await catchUp(cluster, pods, slices);
    // The slices may have been the saved ones, while their controller was about to report the pods' restart.
    return staleServices();
  });
  const images = restored.changedImages(pods);
  return {
    unready:
      unready.length > 0
        ? [`${unready.length} of the pods that were Ready are not Ready again: ${someOf(unready)}`]
        : [],
    stale: stale.length > 0 ? [`these Services do not lead to their restored pods yet: ${someOf(stale)}`] : [],
    notices: [
      ...(behind.length > 0 ? [`these services have not confirmed the pods' new addresses: ${someOf(behind)}`] : []),
      ...(images.length > 0
        ? [
            `these tags mean other images than at the time of the save, which now run on the saved data: ${someOf(images)}`,
          ]
        : []),
    ],
  };
}

/** Returns the instances that did not confirm. */
async function catchUp(
  cluster: ControlledCluster,
  pods: readonly Pod[],
  slices: readonly EndpointSlice[],
): Promise<string[]> {
  const newest = (objects: readonly ApiObject[]) =>
    objects.reduce((most, { metadata }) => Math.max(most, Number(metadata.resourceVersion)), 0);
  const value = { podsRevision: newest(pods), endpointSlicesRevision: newest(slices) };
  const carriers = cluster.units().filter(({ carriesTraffic }) => carriesTraffic);
  const outcomes = await Promise.allSettled(
    carriers.map(async (one) => {
      if (await cluster.isRunning(one.unit)) await sendOrder(cluster, one, { $case: 'catchUp', value }, networkTimeout);
    }),
  );
  return carriers.flatMap(({ unit }, at) => (outcomes[at]?.status === 'rejected' ? unit : []));
}
