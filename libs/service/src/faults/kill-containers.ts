import type { CriEndpoint } from '@orrery/cri';
import type { KillContainers } from '@orrery/proto/chaos';
import { ContainerState, ListContainersRequest } from '@orrery/proto/cri';
import { OrderRefusedError } from '../order-refused-error.ts';

/** Kills containers behind the kubelet's back, through the CRI endpoint in a container runtime's `config`. Answers how many. */
export async function killContainers(config: unknown, { podUid, container }: KillContainers): Promise<number> {
  const { endpoint } = config as { readonly endpoint?: Partial<CriEndpoint> };
  if (endpoint?.connect === undefined) throw new OrderRefusedError('this service runs no containers');
  const cri = await endpoint.connect();
  try {
    const filter = {
      state: { state: ContainerState.CONTAINER_RUNNING },
      labelSelector: { 'io.kubernetes.pod.uid': podUid },
    };
    const { containers } = await cri.listContainers(ListContainersRequest.fromPartial({ filter }));
    const meant = containers.filter(({ metadata }) => container === '' || metadata?.name === container);
    for (const { id } of meant) await cri.stopContainer({ containerId: id, timeout: 0n });
    return meant.length;
  } finally {
    cri.close();
  }
}
