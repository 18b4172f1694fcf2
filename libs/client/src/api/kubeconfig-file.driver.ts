import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { decodeText } from '@orrery/runtime';
import { type ClusterAccess, KubeconfigError } from './cluster-access.ts';
import { pluginSource, tokenFileSource } from './credential-sources.driver.ts';
import { Kubeconfig } from './kubeconfig.ts';

/** Reads a kubeconfig with the files that it names. Clients run its credential plugin, and read its token file again. */
export function readKubeconfigFile(path: string, context?: string): ClusterAccess {
  return loadKubeconfig([path]).access(context);
}

/** Merges the files as kubectl merges those of `KUBECONFIG`. Paths in each begin in its own folder. */
export function loadKubeconfig(
  paths: readonly string[],
  read: (path: string) => string | Uint8Array = (path) => readFileSync(path),
): Kubeconfig {
  const kubeconfig = new Kubeconfig();
  for (const path of paths) {
    const folder = dirname(resolve(path));
    const readFile = (file: string): string => {
      const found = resolve(folder, file);
      try {
        const content = read(found);
        return typeof content === 'string' ? content : decodeText(content);
      } catch (cause) {
        throw new KubeconfigError(`unable to read ${found} named in ${path}: ${(cause as Error).message}`, { cause });
      }
    };
    kubeconfig.add(read(path), {
      readFile,
      tokenFile: (file, token) => tokenFileSource(() => readFile(file), token),
      plugin: (plugin, cluster) => pluginSource(plugin, folder, cluster),
    });
  }
  return kubeconfig;
}
