import type { UpOptions } from '../cluster-options/up-options.ts';
import type { PodApi } from './pod-api.ts';

/** Why a cluster with these options cannot run local binaries; `undefined` if it can. */
export function runObstacle(options: UpOptions & { readonly podApi?: PodApi }): string | undefined {
  const { topology, processes, containers, runtimeSocket, nodeIps, cni, podApi } = options;
  if (topology || processes)
    return `local binaries need a cluster in one process; start it without ${topology ? '--topology ha' : '--processes'}`;
  if (runtimeSocket || nodeIps)
    return `local binaries do not run with ${nodeIps ? '--node-ip' : '--container-runtime-endpoint'}`;
  if (cni && containers !== 'runc') return 'with --cni none, local binaries need --containers runc';
  return podApi === 'none' ? 'under envtest, local binaries need orrery envtest --preset full --run' : undefined;
}
