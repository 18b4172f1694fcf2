import { isBlock, sourcesOf, type VolumePlugin, type VolumeTools } from '../volume-plugin.ts';

/** The sources that need only the API. */
const portable = ['configMap', 'secret', 'projected', 'downwardAPI', 'emptyDir', 'image'];

/** On an imported node, an empty directory for each hostPath, PV and CSI volume: their data and drivers stayed in the original cluster. */
export function standInPlugin({ driver, folders }: VolumeTools): VolumePlugin {
  return {
    name: 'orrery.dev/stand-in',
    matches: (order) => !portable.some((source) => source in sourcesOf(order)),
    async setUp(order) {
      const path = folders.volume(order.pod.metadata.uid, 'stand-in', order.volume.name);
      await driver.makeFolder(path);
      return { kind: isBlock(order) ? 'device' : 'folder', path, readOnly: order.claimed?.readOnly ?? false };
    },
  };
}
