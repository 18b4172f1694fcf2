import { clusterLayout, ProcessRecords } from '@orrery/cluster/basics';
import { isRunning, NotRunningError } from '../../channels/admin/admin-socket.driver.ts';
import type { DockerNote } from '../../data-directory/cluster-record.ts';
import { isLockedByOther } from '../../data-directory/folder-lock.driver.ts';
import type { Cluster } from '../../data-directory/known-clusters.driver.ts';
import { readRecord } from '../../data-directory/record-file.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { launchCommand } from '../native/launch.driver.ts';
import { containerState, hasVolume, linkToVolume, removeContainer, removeData } from './cluster-container.driver.ts';
import { DockerError, docker, unlessMissing } from './docker-cli.driver.ts';
import { engineFacts } from './engine.driver.ts';
import { Link } from './link.driver.ts';

const relayTimeoutMs = 120_000;

/** Gives `work` a session with the cluster's container, or with a temporary one while the cluster is stopped. */
export async function withClusterLink<T>(
  cluster: Cluster,
  terminal: Terminal,
  work: (link: Link, note: DockerNote) => Promise<T>,
): Promise<T> {
  const note = readRecord(cluster.root).docker;
  if (!note) throw new NotRunningError(`the cluster in ${cluster.root} has been removed`);
  const link = (await reviveRelay(cluster, note, terminal))
    ? await Link.to(note.container)
    : await linkToVolume(await volumeWithData(cluster, note), await imageOf(note, terminal));
  try {
    return await work(link, note);
  } finally {
    link.close();
  }
}

/** Whether the cluster runs. A container that has outlived its relay gets a new one. */
export async function reviveRelay(cluster: Cluster, note: DockerNote, terminal: Terminal): Promise<boolean> {
  const [hasRelay, state] = await Promise.all([isRunning(cluster.adminSocket), containerState(note.container)]);
  if (state?.Running && !hasRelay && !isLockedByOther(cluster.root)) await startRelay(cluster, terminal);
  return Boolean(state?.Running);
}

/** Resolves with the relay's process ID, when it has the API's port and a session with the container. */
export function startRelay(cluster: Cluster, terminal: Terminal): Promise<number | undefined> {
  const deadline = { timeoutMs: relayTimeoutMs, awaited: "the cluster's container to respond" };
  return launchCommand(cluster, 'run-relay', deadline, terminal);
}

/** Docker would make a missing volume anew, and the cluster would silently begin again. Throws `DockerError`. */
export async function volumeWithData({ name, root }: Cluster, { volume }: DockerNote): Promise<string> {
  if (volume !== undefined && (await hasVolume(volume))) return volume;
  const forget = `orrery down ${name ?? `--data ${root}`} --remove forgets the cluster`;
  const what = volume === undefined ? 'the ephemeral cluster has ended' : `this Docker engine has no volume ${volume}`;
  throw new DockerError(
    '',
    `${what}; choose the cluster's engine with DOCKER_HOST or docker context, or else ${forget}`,
  );
}

/** Builds or pulls it where the engine lacks it. */
export async function imageOf({ image }: Pick<DockerNote, 'image'>, terminal: Terminal): Promise<string> {
  return (await import('./driver-image.driver.ts')).ensureDriverImage(image, terminal);
}

/** The stopped container stays, so that `docker volume prune` spares its volume. Throws `DockerError`, also on another engine than the cluster's. */
export async function stopContainer(
  root: string,
  note: DockerNote,
  terminal: Terminal,
  timeoutMs: number,
): Promise<void> {
  const { container, volume, engine } = note;
  if (!(await containerState(container)) && !(volume && (await hasVolume(volume)))) {
    const cure = "choose the cluster's engine with DOCKER_HOST or docker context";
    if (engine === undefined && volume)
      terminal.warn(
        `this Docker engine has no volume ${volume}; if another one has, the container ${container} stays there`,
      );
    else if (engine !== undefined && engine !== (await engineFacts()).identity)
      throw new DockerError(
        '',
        `the cluster in ${root} is on another Docker engine (${engine}); ${cure}, or delete that directory if the engine is gone`,
      );
  }
  await stopRelay(root);
  await docker(['stop', '-t', `${Math.ceil(timeoutMs / 1000)}`, container]).catch(unlessMissing);
}

export async function removeFromEngine(note: DockerNote, terminal: Terminal): Promise<void> {
  await removeContainer(note.container);
  await removeData(note, () => imageOf(note, terminal));
}

/** It has no state to save. */
async function stopRelay(root: string): Promise<void> {
  const records = ProcessRecords.of(root);
  await records.earlierUnits();
  // On Windows, only that shows that the recorded ID is still the relay's.
  if (await isRunning(clusterLayout(root).adminSocket)) await records.end('launcher', 'SIGKILL');
  await records.endLeftovers();
}
