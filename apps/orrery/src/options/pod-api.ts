import { type ClusterSpec, obstacleTo } from '@orrery/cluster/basics';

interface PodListener {
  readonly port: number;
  /** Of the Service `kubernetes`, where they are not the default ones. */
  readonly addresses: readonly string[];
}

/** Where local binaries reach the API under envtest, whose own certificate they do not trust. Default: at the cluster's port. */
export type PodApi = PodListener | 'none';

export function podApiOf({ podApi, port }: { readonly podApi?: PodApi; readonly port: number }): PodListener {
  return typeof podApi === 'object' ? podApi : { port, addresses: [] };
}

/** Why a cluster cannot run local binaries; `undefined` if it can. */
export function runObstacle(options: ClusterSpec & { readonly podApi?: PodApi }): string | undefined {
  const obstacle = obstacleTo('localBinaries', options);
  if (obstacle) return obstacle;
  // Image mappings would make `auto` simulated.
  if (options.cni === 'none' && options.containers !== 'runc')
    return 'with --cni none, local binaries need --containers runc';
  return options.podApi === 'none'
    ? 'under envtest, local binaries need orrery envtest --preset full --run'
    : undefined;
}
