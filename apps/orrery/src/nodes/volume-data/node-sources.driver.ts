import { existsSync, lstatSync, statfsSync } from 'node:fs';
import { copyFile, mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { Pod } from '@orrery/api/objects';
import type { ClusterLayout } from '@orrery/cluster/basics';
import { finishedContainers, PodFolders } from '@orrery/kubelet';
import { entriesOf } from '../../host/entries-of.driver.ts';
import { finishedLogs } from './snapshot-pods.ts';
import { volumePlaces } from './volume-places.ts';

const tmpfsType = 0x01021994;

/** A directory that a save copies. */
export interface Source {
  readonly from: string;
  readonly to: string;
  readonly isInMemory?: boolean;
}

/** The volumes of a node. `copy` is the node's directory in the saved volumes. */
export function sourcesOf(layout: ClusterLayout, node: string, copy: string): Source[] {
  const places = volumePlaces(layout, node);
  const [live, saved] = [new PodFolders(layout.node(node).pods), new PodFolders(copy)];
  const ofPods = entriesOf(live.pods()).flatMap((uid) =>
    entriesOf(live.volume(uid, 'empty-dir', '')).flatMap((name): Source | [] => {
      const from = live.volume(uid, 'empty-dir', name);
      const dev = lstatSync(from, { throwIfNoEntry: false })?.dev;
      if (dev === undefined) return [];
      if (dev === lstatSync(live.pods()).dev) return { from, to: saved.volume(uid, 'empty-dir', name) };
      return statfsSync(from).type === tmpfsType ? { from, to: saved.savedMemory(uid, name), isInMemory: true } : [];
    }),
  );
  // What the last restore has left for a volume that is not mounted yet.
  const unmounted = entriesOf(live.pods())
    .flatMap((uid) =>
      entriesOf(live.savedMemory(uid, '')).map((name) => ({
        from: live.savedMemory(uid, name),
        to: saved.savedMemory(uid, name),
      })),
    )
    .filter(({ to }) => !ofPods.some((one) => one.to === to));
  const whole = (['volumes', 'records', 'host-paths'] as const).map((name) => ({
    from: places[name],
    to: join(copy, name),
  }));
  return [...whole.filter(({ from }) => existsSync(from)), ...ofPods, ...unmounted];
}

/** Adds to a node's copy which containers of these pods have finished, and their logs. */
export async function saveFinished(
  layout: ClusterLayout,
  node: string,
  copy: string,
  pods: readonly Pod[],
): Promise<void> {
  const { logs } = volumePlaces(layout, node);
  for (const pod of pods.filter(({ spec }) => spec.nodeName === node)) {
    const ids = finishedContainers(pod);
    if (ids.length > 0)
      await writeFile(await withParent(new PodFolders(copy).savedRuns(pod.metadata.uid)), ids.join('\n'));
    for (const log of finishedLogs(pod))
      if (existsSync(join(logs, log))) await copyFile(join(logs, log), await withParent(join(copy, 'logs', log)));
  }
}

async function withParent(path: string): Promise<string> {
  await mkdir(dirname(path), { recursive: true });
  return path;
}
