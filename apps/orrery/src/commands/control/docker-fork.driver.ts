import { join } from 'node:path';
import { type FlagValues, UsageError } from '@orrery/cluster/basics';
import { FileDisk, replaceFile } from '@orrery/runtime';
import { containerRoot } from '../../channels/container-link/container-layout.ts';
import type { ListedFile } from '../../channels/container-link/link-requests.ts';
import type { Call } from '../../command-line/command.ts';
import { timeoutOf } from '../../command-line/option-values.ts';
import type { DockerNote } from '../../data-directory/cluster-record.ts';
import { runtimeOptionsFile } from '../../data-directory/initial-snapshot.ts';
import { chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { readRecord, updateRecord } from '../../data-directory/record-file.driver.ts';
import { createCluster } from '../../drivers/create-cluster.driver.ts';
import { newContainerName, volumeOf } from '../../drivers/docker/cluster-container.driver.ts';
import { imageOf, withClusterLink } from '../../drivers/docker/docker-cluster.driver.ts';
import type { Link } from '../../drivers/docker/link.driver.ts';
import { remoteArguments } from '../../drivers/docker/remote-arguments.ts';
import { remoteResult } from '../../drivers/docker/remote-command.driver.ts';
import { startContainer } from '../../drivers/docker/start-container.driver.ts';
import { freeApiPort } from '../../host/api-port.driver.ts';
import { upAsStep } from '../up/up-command.driver.ts';
import { forkFlags } from './control-flags.ts';
import { copyResult, newNamedCluster, ownerOfFork } from './start-copy.driver.ts';

/** The original's container writes the fork's data directory into their volume, where it can link the images, and a second container starts it. */
export async function forkOnDocker({ values, given = {}, operands, terminal }: Call<typeof forkFlags>): Promise<void> {
  const source = chosenCluster(values);
  const target = await newNamedCluster(operands[0], 'fork', terminal);
  const { root, name = '' } = target;
  const owner = ownerOfFork(values);
  const ephemeral = owner !== undefined;
  const timeoutMs = timeoutOf(values);
  const own = Object.fromEntries(Object.entries(given).filter(([flag]) => flag in forkFlags));
  // The container's first process lives as long as the fork.
  const flags: FlagValues = { ...own, 'remove-with': ephemeral ? '1' : undefined };
  let objects: number | undefined;
  let relay: number | undefined;
  const write = async (link: Link, original: DockerNote): Promise<DockerNote> => {
    const volume = original.volume ?? (await volumeOf(original.container));
    await updateRecord(source.root, { docker: { ...original, volume, isShared: true } });
    // Before the record names it, and an undo would delete it.
    const files = await link.ask<ListedFile[]>({ kind: 'list', path: containerRoot(name) });
    if (files.length > 0)
      throw new UsageError(`the volume ${volume} has a cluster named ${name} already; choose another name`);
    const [container, port] = [newContainerName(name), await freeApiPort(undefined)];
    const inherited = { engine: original.engine, image: original.image, capabilities: original.capabilities };
    const note: DockerNote = { format: 1, container, volume, isShared: true, name, port, owner, ...inherited };
    await updateRecord(root, { docker: note });
    const args = remoteArguments('fork', original.name, flags, [name]);
    objects = (await remoteResult<{ objects: number }>(link, args, terminal)).objects;
    return note;
  };
  const fill = async (): Promise<void> => {
    const note = await withClusterLink(source, terminal, write);
    const { lifetime, docker } = readRecord(source.root);
    if (values.volumes) await copyRuntimeOptions(source.root, root);
    const ephemeralOriginal = ephemeral && lifetime?.ephemeral ? docker?.container : undefined;
    const choices = { image: await imageOf(note, terminal), isEphemeral: ephemeral, ephemeralOriginal };
    const args = remoteArguments('start-fork', name, { timeout: values.timeout });
    relay = await startContainer(target, note, choices, terminal, (link) =>
      remoteResult(link, args, terminal, { startsCluster: true }),
    );
  };
  const launch = async () => {
    // A command that was killed after its last step has left a cluster that has stopped since.
    if (relay === undefined) await upAsStep({ name, driver: 'docker' }, terminal);
    return relay;
  };
  const pid = await createCluster(target, { way: 'fork', ephemeral, fill, launch, timeoutMs }, terminal);
  const { value, lines } = copyResult(target, { pid, objects, owner });
  terminal.result({ ...value, container: readRecord(root).docker?.container }, ...lines);
}

async function copyRuntimeOptions(from: string, to: string): Promise<void> {
  const content = await new FileDisk(from).readFile(runtimeOptionsFile);
  if (content) await replaceFile(join(to, runtimeOptionsFile), content);
}
