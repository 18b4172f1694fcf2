import { existsSync, mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type ClusterLayout, clusterLayout, UsageError } from '@orrery/cluster/basics';
import { sharedLayersFolder } from '@orrery/container-runtime';
import type { Snapshot } from '@orrery/control';
import { systemProcesses } from '@orrery/runtime';
import { isInDriverContainer } from '../../channels/container-link/relay-client.driver.ts';
import { mustRun } from '../../host/network-commands.ts';
import { runInUserNamespace } from '../../host/rootless/user-namespace.driver.ts';
import { copyFolder } from '../../nodes/volume-data/volume-places.ts';
import type { ResolvedOptions } from '../../options/up-options.ts';

/** Arguments: `link` or `copy`, a source and a target, and so on. Hard links do not cross file systems. */
const copyScript = `while [ $# -gt 0 ]; do
  [ "$1" = link ] && cp -alT "$2" "$3" 2>/dev/null || cp -aT --reflink=auto --remove-destination "$2" "$3" || exit
  shift 3
done`;

/** Throws `UsageError` where the original cannot have a fork with real containers. */
export function checkRealFork({ rootless, containers }: ResolvedOptions): void {
  if (isInDriverContainer() && containers === 'runc') return;
  if (!rootless || process.getuid?.() === 0)
    throw new UsageError(
      'a fork with volumes needs a rootless cluster: start it with --containers runc, as a user other than root or with --driver docker',
    );
}

/** Gives a new data directory the volumes of a snapshot, and the images of the original. `keepsSnapshot`: it can be restored there. */
export async function copyNodeData(
  source: ClusterLayout,
  root: string,
  { volumes = '', nodes }: Snapshot,
  keepsSnapshot: boolean,
): Promise<void> {
  const target = clusterLayout(root);
  const both = (how: string, pathIn: (layout: ClusterLayout) => string) =>
    existsSync(pathIn(source)) ? [[how, pathIn(source), pathIn(target)]] : [];
  const saved = copyFolder(source.root, 'saved', volumes);
  const steps = [
    ['copy', saved, copyFolder(root, 'staged', volumes)],
    // Nothing ever writes to a saved copy.
    ...(keepsSnapshot ? [['link', saved, copyFolder(root, 'saved', volumes)]] : []),
    ...both('link', ({ archives }) => archives),
    ...both('copy', (layout) => join(layout.root, 'container-runtime.json')),
    // The list first: what it names is complete.
    ...nodes.flatMap((node) =>
      ['images.json', 'blobs', 'layers'].flatMap((name) =>
        both('link', (layout) => join(layout.node(node).runtime, 'images', name)),
      ),
    ),
    ...both('link', (layout) => sharedLayersFolder(layout.root)),
  ];
  for (const [, , path = ''] of steps) mkdirSync(dirname(path), { recursive: true });
  const command = ['sh', '-c', copyScript, 'sh', ...steps.flat()];
  await (isInDriverContainer() ? mustRun(systemProcesses, command) : runInUserNamespace(command));
}
