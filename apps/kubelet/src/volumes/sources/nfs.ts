import { nameOf, sourcesOf, type VolumePlugin, type VolumeTools } from '../volume-plugin.ts';

/** An export of an NFS server, mounted for each pod. The server decides about owners, so `fsGroup` changes nothing. */
export function nfsPlugin({ driver, folders }: VolumeTools): VolumePlugin {
  return {
    name: 'kubernetes.io/nfs',
    matches: (order) => sourcesOf(order).nfs !== undefined,
    async setUp(order) {
      const { pod, claimed, signal } = order;
      const { server = '', path, readOnly: isExportReadOnly } = sourcesOf(order).nfs ?? {};
      const readOnly = Boolean(isExportReadOnly || claimed?.readOnly);
      const target = folders.volume(pod.metadata.uid, 'nfs', nameOf(order));
      const source = `${server.includes(':') && !server.startsWith('[') ? `[${server}]` : server}:${path}`;
      const options = [...(claimed?.volume.spec.mountOptions ?? []), ...(readOnly ? ['ro'] : [])];
      await (driver.mounter?.mount({ source, target, type: 'nfs', options }, signal) ?? driver.makeFolder(target));
      return { kind: 'folder', path: target, readOnly };
    },
    usage: (_, path) => driver.mounter?.usage(path, 'fileSystem'),
  };
}
