import { hash } from 'node:crypto';

/** Where a pod's files are on the node; upstream's layout below the kubelet's folder. */
export class PodFolders {
  constructor(readonly root: string) {}

  pods(): string {
    return `${this.root}/pods`;
  }

  pod(uid: string): string {
    return `${this.root}/pods/${uid}`;
  }

  volume(uid: string, plugin: string, name: string): string {
    return `${this.pod(uid)}/volumes/kubernetes.io~${plugin}/${name}`;
  }

  /** `index` counts the container's mounts. */
  subPath(uid: string, volume: string, container: string, index: number): string {
    return `${this.pod(uid)}/volume-subpaths/${volume}/${container}/${index}`;
  }

  /** What saved volumes have of a pod beside its volumes on disk. It is there from a restore until the pod is initialized. */
  saved(uid: string): string {
    return `${this.pod(uid)}/saved`;
  }

  /** The IDs of the finished containers that do not run again, one on each line. */
  savedRuns(uid: string): string {
    return `${this.saved(uid)}/finished-containers`;
  }

  /** The files of an emptyDir in memory. */
  savedMemory(uid: string, volume: string): string {
    return `${this.saved(uid)}/memory/${volume}`;
  }

  /** Exists while the pod has the local volume at this path. */
  localVolumeUse(uid: string, path: string): string {
    return `${this.pod(uid)}/local-volumes/${hash('sha256', path)}`;
  }

  /** What the pods of the node share of CSI volumes. */
  csi(): string {
    return `${this.root}/plugins/kubernetes.io/csi`;
  }

  hostsFile(uid: string): string {
    return `${this.pod(uid)}/etc-hosts`;
  }

  terminationMessage(uid: string, container: string, restartCount: number): string {
    return `${this.pod(uid)}/containers/${container}/${restartCount}`;
  }
}

/** A pod's log folder below the node's, and a container's log in it: the CRI convention that log collectors know. */
export function podLogFolder(namespace: string, name: string, uid: string): string {
  return `${namespace}_${name}_${uid}`;
}

export function containerLogPath(container: string, restartCount: number): string {
  return `${container}/${restartCount}.log`;
}
