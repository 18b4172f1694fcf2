import { secretFiles } from '../volume-payload.ts';
import type { VolumePlugin, VolumeTools } from '../volume-plugin.ts';
import { payloadPlugin } from './payload-plugin.ts';

/** A file for each key of a Secret. */
export function secretPlugin(tools: VolumeTools): VolumePlugin {
  return payloadPlugin(tools, {
    field: 'secret',
    folder: 'secret',
    inMemory: true,
    async files({ pod, volume }) {
      const { secretName: name = '', defaultMode: mode, defaultUser: owner, items, optional } = volume.secret ?? {};
      return secretFiles(name, await tools.objects.secret(pod.metadata.namespace ?? '', name), {
        items,
        optional,
        mode,
        owner,
      });
    },
  });
}
