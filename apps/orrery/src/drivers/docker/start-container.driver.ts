import { errorMessage, replaceFile } from '@orrery/runtime';
import { containerApiPort, containerRoot } from '../../channels/container-link/container-layout.ts';
import type { DockerNote } from '../../data-directory/cluster-record.ts';
import type { Cluster } from '../../data-directory/known-clusters.driver.ts';
import { recordFile, updateRecord } from '../../data-directory/record-file.driver.ts';
import { CaughtSignals } from '../../terminal/foreground.driver.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { StartError } from '../native/launch.driver.ts';
import { type ContainerChoices, exitReason, runContainer } from './cluster-container.driver.ts';
import { startRelay } from './docker-cluster.driver.ts';
import { containerCaFile, hostCas } from './host-cas.ts';
import { Link } from './link.driver.ts';
import { readText, sendText } from './link-files.driver.ts';

/** Runs a cluster's container and its relay, has `start` start the cluster in it, and copies to this host what clients need. Resolves with the relay's ID. */
export async function startContainer(
  cluster: Cluster,
  note: DockerNote,
  choices: ContainerChoices,
  terminal: Terminal,
  start: (link: Link) => Promise<void>,
): Promise<number | undefined> {
  const signals = new CaughtSignals();
  const checkSignals = (): void => {
    if (signals.first) throw new StartError('interrupted');
  };
  try {
    await updateRecord(cluster.root, { docker: note });
    terminal.progress('starting the container');
    await runContainer(note, choices);
    checkSignals();
    const [relay, linked] = await Promise.allSettled([startRelay(cluster, terminal), Link.to(note.container)]);
    if (linked.status === 'rejected') throw linked.reason;
    try {
      if (relay.status === 'rejected') throw relay.reason;
      checkSignals();
      await sendText(linked.value, hostCas(terminal), containerCaFile);
      await start(linked.value);
      await copyAccess(linked.value, cluster, note);
      return relay.value;
    } finally {
      linked.value.close();
    }
  } catch (error) {
    const reason = await exitReason(note.container).catch(() => undefined);
    // The engine has removed it with its log.
    if (
      choices.isEphemeral &&
      error instanceof Error &&
      /no such container|is not running|container state improper/i.test(error.message)
    )
      error.message = "the cluster's container has exited; without --ephemeral, orrery up can say why";
    throw reason === undefined || signals.first ? error : new StartError(reason, { cause: error });
  } finally {
    signals.close();
    terminal.progress('');
  }
}

/** The kubeconfig, and the options by which commands on this host know a cluster. */
async function copyAccess(link: Link, { kubeconfig, root }: Cluster, { name, port }: DockerNote): Promise<void> {
  const read = (file: string) => readText(link, `${containerRoot(name)}/${file}`);
  const [access, record] = await Promise.all([read('kubeconfig'), read(recordFile).catch(explainMissingRecord)]);
  await replaceFile(kubeconfig, access.replace(`127.0.0.1:${containerApiPort}`, `127.0.0.1:${port}`));
  await updateRecord(root, { resolved: { ...JSON.parse(record).resolved, port } });
}

function explainMissingRecord(cause: unknown): never {
  const advice = 'if --driver-image is of a release before 0.5.0, run orrery up --reset driver-image';
  throw new StartError(`${errorMessage(cause)}; ${advice}`, { cause });
}
