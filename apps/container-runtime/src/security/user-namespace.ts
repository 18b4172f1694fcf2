import { CriError, namespaceModes } from '@orrery/cri';
import type * as cri from '@orrery/proto/cri';

/** The machine's ids that a pod's users and groups stand for, from its root on. */
export interface IdRanges {
  readonly uids: cri.IDMapping;
  readonly gids: cri.IDMapping;
}

/** `undefined` for a pod that has the machine's users. Throws where the options make no user namespace. */
export function idRangesOf({ linux }: cri.PodSandboxConfig): IdRanges | undefined {
  const options = linux?.securityContext?.namespaceOptions?.usernsOptions;
  if (!options || options.mode === namespaceModes.node) return undefined;
  if (options.mode !== namespaceModes.pod)
    throw new CriError('invalidArgument', 'unsupported user namespace mode: only POD and NODE are possible');
  return { uids: onlyRange(options.uids), gids: onlyRange(options.gids) };
}

function onlyRange([range, ...more]: readonly cri.IDMapping[]): cri.IDMapping {
  if (range?.containerId !== 0 || range.length < 1 || more.length > 0)
    throw new CriError(
      'invalidArgument',
      'a user namespace needs exactly one id mapping, which begins with container id 0',
    );
  return range;
}
