import { UsageError } from '@orrery/cluster/basics';
import { proxyModeObstacle } from '@orrery/kube-proxy';
import type { StreamingProcesses } from '@orrery/runtime';
import type { ProxyMode } from '@orrery/service';

/** Throws `UsageError` where this machine lacks what a chosen mode needs. */
export async function checkProxyMode(mode: ProxyMode | undefined, processes: StreamingProcesses): Promise<void> {
  const obstacle = mode && (await proxyModeObstacle(mode, processes));
  if (obstacle) throw new UsageError(obstacle);
}
