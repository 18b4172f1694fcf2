import { posix } from 'node:path';
import type { Container, Pod, Volume } from '@orrery/api/objects';
import { type FileAccess, permissionBits } from '@orrery/api/simulation';

const usualMode = 0o644;

interface FileMode {
  /** Within the volume; empty for all its files. */
  readonly path: string;
  readonly mode?: number | undefined;
  readonly user?: number | undefined;
}

/** What the container may do with the files of its ConfigMaps and Secrets. Undefined where it mounts none. */
export function fileAccessOf(pod: Pod, container: Container): FileAccess | undefined {
  const entries = (container.volumeMounts ?? []).flatMap(({ name, mountPath, subPath = '', subPathExpr }) => {
    if (name.startsWith('kube-api-access-') || subPathExpr) return [];
    return modesOf(pod.spec.volumes?.find((volume) => volume.name === name)).flatMap((file) => {
      const below = file.path && posix.relative(`/${subPath}`, `/${file.path}`);
      return below.startsWith('..') ? [] : [[posix.resolve('/', mountPath, below), bitsOf(pod, container, file)]];
    });
  });
  return entries.length > 0 ? Object.fromEntries(entries) : undefined;
}

function modesOf(volume: Volume | undefined): FileMode[] {
  const single = volume?.configMap ?? volume?.secret ?? volume?.downwardAPI;
  const source = single ?? volume?.projected;
  if (!source) return [];
  const projected = volume?.projected?.sources?.flatMap((one): FileMode[] => {
    // The kubelet gives a token to the pod's user.
    if (one.serviceAccountToken) return [{ path: one.serviceAccountToken.path, mode: usualMode }];
    return (one.configMap ?? one.secret ?? one.downwardAPI)?.items ?? [];
  });
  const files: FileMode[] = [{ path: '' }, ...(single?.items ?? projected ?? [])];
  return files.map(({ path, mode = source.defaultMode, user = source.defaultUser }) => ({ path, mode, user }));
}

/** A user or group that only the image knows counts as the file's own. */
function bitsOf({ spec }: Pod, container: Container, { mode = usualMode, user: owner = 0 }: FileMode): number {
  const { runAsUser, runAsNonRoot, runAsGroup = 0 } = { ...spec.securityContext, ...container.securityContext };
  const { fsGroup, supplementalGroups = [] } = spec.securityContext ?? {};
  const [ofOwner, ofGroup, ofOthers] = [(mode >> 6) & 7, (mode >> 3) & 7, mode & 7];
  const mayBeRoot = runAsUser === undefined ? !runAsNonRoot : runAsUser === 0;
  if (mayBeRoot) return permissionBits.read | ofOwner | ofGroup | ofOthers;
  if (owner !== 0 && (runAsUser ?? owner) === owner) return ofOwner;
  if (fsGroup !== undefined) return permissionBits.read | ofGroup;
  return runAsGroup === 0 || supplementalGroups.includes(0) ? ofGroup | ofOthers : ofOthers;
}
