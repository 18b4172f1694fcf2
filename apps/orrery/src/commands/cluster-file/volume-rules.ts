import { populatedHostPaths } from '@orrery/kubelet';
import type { TreeRules } from './tree-check.ts';

const inVolume = /^[^/]+\/(volumes|pods\/[^/]+\/(volumes\/kubernetes\.io~empty-dir|saved\/memory))\/[^/]+\/./s;
const inHostPaths = /^[^/]+\/host-paths(\/.+)$/s;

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
