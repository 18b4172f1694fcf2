import { configMapFiles } from '../volume-payload.ts';
import type { VolumePlugin, VolumeTools } from '../volume-plugin.ts';
import { payloadPlugin } from './payload-plugin.ts';

/** A file for each key of a ConfigMap. */
export function configMapPlugin(tools: VolumeTools): VolumePlugin {
  return payloadPlugin(tools, {
    field: 'configMap',
    folder: 'configmap',
    inMemory: false,
    async files({ pod, volume }) {
      const { name = '', defaultMode: mode, defaultUser: owner, items, optional } = volume.configMap ?? {};
      return configMapFiles(name, await tools.objects.configMap(pod.metadata.namespace ?? '', name), {
        items,
        optional,
        mode,
        owner,
      });
    },
  });
}
