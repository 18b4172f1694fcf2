import { existsSync, mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { HttpApiClient, readKubeconfigFile } from '@orrery/client';
import { type ClusterLayout, clusterLayout, UsageError } from '@orrery/cluster/basics';
import { sharedLayersFolder } from '@orrery/container-runtime';
import type { Snapshot } from '@orrery/control';
import { SystemClock, SystemTimers } from '@orrery/runtime';
import type { UpOptions } from '../cluster-options/up-options.ts';
import { runInUserNamespace } from '../rootless/user-namespace.driver.ts';
import { awaitPods } from '../volume-data/await-pods.ts';
import { copyFolder } from '../volume-data/volume-places.ts';

/** Arguments: `link` or `copy`, a source and a target, and so on. Hard links do not cross file systems. */
const copyScript = `while [ $# -gt 0 ]; do
  [ "$1" = link ] && cp -alT "$2" "$3" 2>/dev/null || cp -aT --reflink=auto --remove-destination "$2" "$3" || exit
  shift 3
done`;

/** Throws `UsageError` where the original cannot have a fork with real containers. */
export function checkRealFork({ rootless }: UpOptions): void {
  if (!rootless || process.getuid?.() === 0)
    throw new UsageError(
      'a fork with volumes needs a rootless cluster: start it with --containers runc --control-api on, as a user other than root',
    );
}

/** The fork has its own CA. Without these ConfigMaps its pods wait for new ones, instead of starting with the original's. */
export function withoutRootCa(snapshot: Snapshot): Snapshot {
  const isRootCa = (key: string) => /^\/registry\/core\/configmaps\/[^/]+\/kube-root-ca\.crt$/.test(key);
  return { ...snapshot, objects: snapshot.objects.filter(({ key }) => !isRootCa(key)) };
}

/** Gives a new data directory the volumes of a snapshot, and the images of the original. */
export async function copyNodeData(
  source: ClusterLayout,
  root: string,
  { volumes = '', nodes }: Snapshot,
): Promise<void> {
  const target = clusterLayout(root);
  const both = (how: string, pathIn: (layout: ClusterLayout) => string) =>
    existsSync(pathIn(source)) ? [[how, pathIn(source), pathIn(target)]] : [];
  const steps = [
    ['copy', copyFolder(source.root, 'saved', volumes), copyFolder(root, 'staged', volumes)],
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
  await runInUserNamespace(['sh', '-c', copyScript, 'sh', ...steps.flat()]);
}

/** As `awaitPods`. */
export function awaitForkedPods({ kubeconfig }: ClusterLayout, { objects }: Snapshot): Promise<string[]> {
  const time = { clock: new SystemClock(), timers: new SystemTimers() };
  const api = new HttpApiClient(readKubeconfigFile(kubeconfig), time.timers);
  return awaitPods(api, time, objects).finally(() => api.close());
}
