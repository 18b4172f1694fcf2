import { mkdirSync, symlinkSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { clusterLayout, networkOf, nodeNames } from '@orrery/cluster';
import { provideRealNodes, serveTrials } from '@orrery/explore';
import { HelperProcesses } from '@orrery/runtime';
import type { Values } from '../../command-line/command.ts';
import { dropInheritedPermissions } from '../../data-directory/inherited-permissions.driver.ts';
import { containerUmask } from '../../launcher/cluster-process.ts';
import { prepareMachineNetwork } from '../../launcher/machine-network/machine-network.driver.ts';
import type { imageFlags } from './explore-flags.ts';

/** In a worker's namespaces: prepares the nodes that all its clusters run on, one after the other, and serves trials. */
export async function serveRealTrials(
  directory: string,
  nodeCount: number,
  images: Values<typeof imageFlags>,
): Promise<void> {
  process.umask(containerUmask);
  const processes = new HelperProcesses();
  const layout = clusterLayout(join(directory, 'cluster'));
  const { root, archives } = layout;
  // Apart from the nodes: a worker deletes this directory, and must not do so through their mounts.
  const trials = join(directory, 'trials');
  for (const path of [archives, trials]) mkdirSync(path, { recursive: true });
  const warning = await dropInheritedPermissions(root, processes);
  if (warning) process.emitWarning(warning);
  for (const [index, file] of (images['image-archive'] ?? []).entries())
    symlinkSync(resolve(file), join(archives, `${index}-${basename(file)}`));
  if (images['runtime-config']) symlinkSync(resolve(images['runtime-config']), join(root, 'container-runtime.json'));
  await prepareMachineNetwork(processes, root, networkOf({ containers: 'runc', nodes: nodeNames(nodeCount) }, layout));
  provideRealNodes({ root, processes });
  await serveTrials(trials);
}
