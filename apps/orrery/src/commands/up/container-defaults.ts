import { type ClusterSpec, checkModes } from '@orrery/cluster/basics';
import { containerApiPort } from '../../channels/container-link/container-layout.ts';
import { isInDriverContainer } from '../../channels/container-link/relay-client.driver.ts';

/**
 * In the container of `--driver docker`, the API has its usual port, and hostPaths are in the volume: the container's own files do not outlast it.
 * Throws `SpecError` for what a remembered flag or a snapshot file asks for in vain.
 */
export function withContainerDefaults<T extends ClusterSpec>(options: T): T {
  if (!isInDriverContainer()) return options;
  checkModes(options, ['docker']);
  return { ...options, port: containerApiPort, ...(options.containers === 'runc' && { hostPaths: 'node' }) };
}
