import { populatedHostPaths } from '@orrery/kubelet';
import { type TarEntry, TarFormatError } from '@orrery/runtime/tar';

const inVolume = /^[^/]+\/(volumes|pods\/[^/]+\/(volumes\/kubernetes\.io~empty-dir|saved\/memory))\/[^/]+\/./s;
const inHostPaths = /^[^/]+\/host-paths(\/.+)$/s;
/** What a tree in a snapshot file may contain. Paths have a character for each byte. */
export interface TreeRules {
  /** The directories at its top. It must have all of them, and nothing else. */
  readonly tops: readonly string[];
  /** Whether only containers use this path. Elsewhere Orrery would follow a symbolic link, or wait on a FIFO. */
  isContent(path: string): boolean;
  /** It consists of overlayfs layers, whose attributes get this prefix. */
  readonly overlayPrefix?: 'trusted.overlay.' | 'user.overlay.';
}

/** Their paths are held in memory. */
const specialFilesMax = 2_000_000;
const specialPathBytesMax = 256 * 2 ** 20;
/** Linux's `PATH_MAX`, beyond which nothing can be unpacked. */
const pathBytesMax = 4_096;

/**
 * Passes on the entries of a tree that stay inside it, and throws `TarFormatError` at the first that might not. They must come depth first and sorted by
 * name. So each has a parent that the archive has created as a directory, and none replaces another. Device nodes are left out, and reported to `onDevice`.
 */
export async function* checkedTree(
  entries: AsyncIterable<TarEntry>,
  rules: TreeRules,
  onDevice: (path: string) => void,
): AsyncGenerator<TarEntry> {
  const open = new OpenDirectories();
  const special = new Map<string, TarEntry['type']>();
  let specialPathBytes = 0;
  const missing = new Set(rules.tops);
  for await (const entry of entries) {
    const path = entry.type === 'directory' ? entry.path.replace(/\/$/, '') : entry.path;
    const segments = segmentsOf(path);
    open.enter(segments, entry.type === 'directory');
    if (segments.length === 1 && !(entry.type === 'directory' && missing.delete(path)))
      throw invalid(path, 'is not expected');
    const type = entry.type === 'hardlink' ? linkedType(entry, special) : entry.type;
    const isWhiteout = entry.type === 'characterDevice' && entry.deviceMajor === 0 && entry.deviceMinor === 0;
    if (type !== 'file' && type !== 'directory' && !(isWhiteout && rules.overlayPrefix)) {
      if (!rules.isContent(path)) throw invalid(path, 'must be a directory or a regular file');
      if (path.length > pathBytesMax) throw invalid(path, `is longer than ${pathBytesMax} bytes`);
      specialPathBytes += path.length;
      if (special.set(path, type).size > specialFilesMax || specialPathBytes > specialPathBytesMax)
        throw invalid(path, `is beyond the limit of ${specialFilesMax} symbolic links, with 256 MiB of paths`);
      if (type.endsWith('Device')) {
        onDevice(path);
        continue;
      }
    }
    yield { ...entry, path, attributes: attributesOf(entry, rules) };
  }
  for (const path of missing) throw invalid(path, 'is missing');
}

/** The path to the last entry, with the last name in each of its directories. */
class OpenDirectories {
  private last: readonly string[] = [];
  private depth = 0;

  enter(segments: readonly string[], isDirectory: boolean): void {
    const level = segments.length - 1;
    const hasParent = level <= this.depth && segments.slice(0, level).every((name, at) => name === this.last[at]);
    if (!hasParent) throw invalid(segments.join('/'), 'is not in a directory of the archive');
    if ((segments[level] ?? '') <= (this.last[level] ?? ''))
      throw invalid(segments.join('/'), 'is repeated or out of order');
    this.last = segments;
    this.depth = isDirectory ? level + 1 : level;
  }
}

function segmentsOf(path: string): string[] {
  const segments = path.split('/');
  if (segments.some((name) => /^\.{0,2}$|\0/.test(name))) throw invalid(path, 'leads outside its directory');
  return segments;
}

/** A hard link is what its target is. */
function linkedType({ path, linkTarget }: TarEntry, special: ReadonlyMap<string, TarEntry['type']>): TarEntry['type'] {
  let parent = '';
  for (const name of segmentsOf(linkTarget).slice(0, -1)) {
    parent = parent === '' ? name : `${parent}/${name}`;
    if (special.has(parent)) throw invalid(path, 'is a hard link through a symbolic link');
  }
  return special.get(linkTarget) ?? 'file';
}

/** Root's overlayfs has other attributes than that of a user namespace. */
function attributesOf({ path, attributes }: TarEntry, { overlayPrefix }: TreeRules): TarEntry['attributes'] {
  const kept = new Map<string, Uint8Array>();
  for (const [name, value] of attributes) {
    const ofOverlay = overlayPrefix && /^(?:trusted|user)\.overlay\.(.*)/s.exec(name)?.[1];
    const refersBelow = ofOverlay === 'redirect' || ofOverlay === 'metacopy';
    if (refersBelow && overlayPrefix === 'user.overlay.')
      throw invalid(path, `uses overlayfs's ${ofOverlay}, which needs root`);
    if (ofOverlay === 'opaque' || refersBelow) kept.set(overlayPrefix + ofOverlay, value);
    else if (ofOverlay === undefined && name !== 'security.selinux') kept.set(name, value);
  }
  return kept;
}

function invalid(path: string, why: string): TarFormatError {
  return new TarFormatError(`${JSON.stringify(Buffer.from(path.slice(0, 200), 'latin1').toString())} ${why}`);
}

/** For the saved volumes of these nodes. A volume itself is never a symbolic link, which would be mounted from wherever it leads. */
export function volumeRules(nodes: readonly string[]): TreeRules {
  return {
    tops: nodes,
    isContent(path) {
      const hostPath = inHostPaths.exec(path)?.[1];
      return hostPath === undefined ? inVolume.test(path) : !populatedHostPaths.includes(hostPath);
    },
  };
}
