import { CriError, mountPropagations } from '@orrery/cri';
import type * as cri from '@orrery/proto/cri';

/** Throws for what CRI forbids, and for what the handler cannot do. */
export function checkContainer(config: cri.ContainerConfig, features: cri.RuntimeHandlerFeatures | undefined): void {
  for (const mount of config.mounts) {
    const problem = mountProblem(mount, features);
    if (problem) throw new CriError('invalidArgument', `mount "${mount.containerPath}": ${problem}`);
  }
  const security = config.linux?.securityContext;
  if (security?.runAsGroup && !security.runAsUser && !security.runAsUsername)
    throw new CriError('invalidArgument', `user group "${security.runAsGroup.value}" is specified without user`);
}

function mountProblem(mount: cri.Mount, features: cri.RuntimeHandlerFeatures | undefined): string | undefined {
  if (mount.image?.image && mount.hostPath) return 'it names both an image and a host path';
  if (!mount.recursiveReadOnly) return undefined;
  if (!mount.readonly) return 'recursive read-only mount conflicts with RW mount';
  if (mount.propagation !== mountPropagations.private) return 'recursive read-only mount needs private propagation';
  return features?.recursiveReadOnlyMounts ? undefined : 'RROUnsupported: recursive read-only mounts need Linux 5.12';
}
