import type { FlagValues } from '@orrery/cluster/basics';
import type { Call } from '../../command-line/command.ts';
import { type DockerNote, writeDockerNote } from '../../data-directory/docker-note.driver.ts';
import { makeDataFolder } from '../../data-directory/folder-owner.driver.ts';
import { chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { livingOwner, removedIfKilled } from '../../data-directory/owner.driver.ts';
import { readStartNote, writeStartNote } from '../../data-directory/start-note.driver.ts';
import { newContainerName, volumeOf } from '../../drivers/docker/cluster-container.driver.ts';
import { imageOf, withClusterLink } from '../../drivers/docker/cluster-link.driver.ts';
import { removeFromEngine, removeFromHost } from '../../drivers/docker/docker-down.driver.ts';
import { remoteArguments } from '../../drivers/docker/remote-arguments.ts';
import { remoteResult } from '../../drivers/docker/remote-command.driver.ts';
import { startContainer } from '../../drivers/docker/start-container.driver.ts';
import { freeApiPort } from '../../host/api-port.driver.ts';
import type { forkFlags } from './control-flags.ts';
import { copyResult, newNamedCluster } from './named-copy.ts';

/** The original's container writes the fork's data directory into their volume, where it can link the images, and a second container starts it. */
export async function forkOnDocker({ values, given = {}, operands, terminal }: Call<typeof forkFlags>): Promise<void> {
  const source = chosenCluster(values);
  const target = newNamedCluster(operands[0]);
  const { root, name = '' } = target;
  const owner = values['remove-with'] === undefined ? undefined : livingOwner(values['remove-with'], 'remove-with');
  const isEphemeral = owner !== undefined;
  // The container's first process lives as long as the fork.
  const flags: FlagValues = { ...given, json: undefined, 'remove-with': isEphemeral ? '1' : undefined };
  let keep: (() => void) | undefined;
  const { note, objects, original } = await withClusterLink(source, terminal, async (link, original) => {
    const volume = original.volume ?? (await volumeOf(original.container));
    if (!original.isShared) writeDockerNote(source.root, { ...original, volume, isShared: true });
    const args = remoteArguments('fork', original.name, flags, [name]);
    const { objects } = await remoteResult<{ objects: number }>(link, args, terminal);
    const [container, port] = [newContainerName(name), await freeApiPort(undefined)];
    const note: DockerNote = { format: 1, container, volume, isShared: true, name, image: original.image, port, owner };
    makeDataFolder(root);
    writeDockerNote(root, note);
    writeStartNote(root, { ephemeral: isEphemeral });
    // Until the relay runs, nothing else watches the owner.
    if (isEphemeral) keep = removedIfKilled([root]);
    return { note, objects, original };
  });
  const ephemeralOriginal = isEphemeral && readStartNote(source.root).ephemeral ? original.container : undefined;
  const choices = { image: await imageOf(note, terminal), isEphemeral, ephemeralOriginal };
  const args = remoteArguments('start-fork', name, { timeout: values.timeout });
  const { pid } = await startContainer(target, note, choices, terminal, {
    start: (link) => remoteResult(link, args, terminal, { startsCluster: true }),
    undo: () => removeFromEngine(root, note, terminal).then(() => removeFromHost(root, false)),
  }).finally(() => keep?.());
  const { value, lines } = copyResult(target, { port: note.port, pid, objects, owner });
  terminal.result({ ...value, container: note.container }, ...lines);
}
