import {
  type ApiObject,
  ClusterRoleBinding,
  ConfigMap,
  isRecord,
  type PersistentVolume,
  type ResourceType,
} from '@orrery/api';
import { tryParseJson } from '@orrery/runtime';

/** The CSI driver of volume-provisioner. */
export const localDriver = 'local.orrery.dev';

/** The API server's cache, in which the launchers of a cluster with `--node-ip` have their objects. */
export interface CachedObjects {
  cached<T extends ApiObject>(type: ResourceType<T>, namespace: string, name: string): T | undefined;
}

/** Whether nodes run volume-provisioner under their own identity. */
export function nodesProvisionVolumes(objects: CachedObjects): boolean {
  return objects.cached(ClusterRoleBinding, '', 'orrery:join:volume-provisioner') !== undefined;
}

/** The local driver's handles, of volumes and of snapshots, begin with the name of their node. */
export function isHandleOf(node: string, handle: unknown): boolean {
  return typeof handle === 'string' && handle.startsWith(`${node}/`);
}

export function isVolumeOf(node: string, volume: PersistentVolume | undefined): boolean {
  const csi = volume?.spec?.csi;
  return csi?.driver === localDriver && isHandleOf(node, csi.volumeHandle);
}

/** The nodes of the hosts that run the control plane. `hasGrown`: there have been several. */
export function serversOf(objects: CachedObjects): { readonly nodes: readonly unknown[]; readonly hasGrown: boolean } {
  const text = objects.cached(ConfigMap, 'kube-system', 'orrery-servers')?.data?.servers;
  const { servers, lastNumber } = text === undefined ? {} : fieldsOf(text);
  return {
    nodes: Array.isArray(servers) ? servers.filter(isRecord).map(({ node }) => node) : [],
    hasGrown: Number(lastNumber) > 1,
  };
}

/** A damaged ConfigMap must not fail the requests of every node. */
function fieldsOf(json: string): Record<string, unknown> {
  return Object(tryParseJson(json));
}
