import { clusterLayout, ProcessRecords } from '@orrery/cluster/basics';
import { isRunning } from '../../channels/admin/admin-socket.driver.ts';
import type { DockerNote } from '../../data-directory/cluster-record.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { containerState, engineFacts, hasVolume, removeContainer, removeData } from './cluster-container.driver.ts';
import { imageOf } from './cluster-link.driver.ts';
import { DockerError, docker, unlessMissing } from './docker-cli.driver.ts';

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
