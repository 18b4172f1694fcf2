import { downwardApiFiles } from '../volume-payload.ts';
import type { VolumePlugin, VolumeTools } from '../volume-plugin.ts';
import { payloadPlugin } from './payload-plugin.ts';

/** Fields of the pod as files. */
export function downwardApiPlugin(tools: VolumeTools): VolumePlugin {
  return payloadPlugin(tools, {
    field: 'downwardAPI',
    folder: 'downward-api',
    inMemory: false,
    async files(order) {
      const { items = [], defaultMode, defaultUser } = order.volume.downwardAPI ?? {};
      return downwardApiFiles(order, items, defaultMode, defaultUser);
    },
  });
}
