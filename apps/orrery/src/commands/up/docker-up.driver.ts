import { statSync } from 'node:fs';
import { type FlagValues, listed, specOfFlags, UsageError } from '@orrery/cluster/basics';
import { isRunning } from '../../channels/admin/admin-socket.driver.ts';
import { containerApiPort } from '../../channels/container-link/container-layout.ts';
import type { Call } from '../../command-line/command.ts';
import { timeoutOf } from '../../command-line/timeout-flag.ts';
import { type DockerNote, readDockerNote } from '../../data-directory/docker-note.driver.ts';
import { FolderLock, otherLaunchers } from '../../data-directory/folder-lock.driver.ts';
import { makeDataFolder } from '../../data-directory/folder-owner.driver.ts';
import {
  type Cluster,
  chosenCluster,
  lastOptions,
  newTemporaryCluster,
} from '../../data-directory/known-clusters.driver.ts';
import { removedIfKilled } from '../../data-directory/owner.driver.ts';
import { readStartNote, writeStartNote } from '../../data-directory/start-note.driver.ts';
import {
  checkEngine,
  containerState,
  newContainerName,
  removeContainer,
} from '../../drivers/docker/cluster-container.driver.ts';
import { imageOf, volumeWithData } from '../../drivers/docker/cluster-link.driver.ts';
import {
  downOnDocker,
  removeFromEngine,
  removeFromHost,
  stopContainer,
} from '../../drivers/docker/docker-down.driver.ts';
import type { Link } from '../../drivers/docker/link.driver.ts';
import { sendFile } from '../../drivers/docker/link-files.driver.ts';
import { FileNames, remoteArguments } from '../../drivers/docker/remote-arguments.ts';
import { remoteResult } from '../../drivers/docker/remote-command.driver.ts';
import { startContainer } from '../../drivers/docker/start-container.driver.ts';
import { StartFiles, sendRuntimeOptions } from '../../drivers/docker/start-files.driver.ts';
import { freeApiPort } from '../../host/api-port.driver.ts';
import { localBinaryFlags } from '../../options/local-binary-flags.ts';
import { upFlags } from '../../options/up-flags.ts';
import type { UpOptions } from '../../options/up-options.ts';
import { announce, mergeKubeconfig, type Started } from './announce.driver.ts';
import { checkCreatable, checkDataPath } from './data-path.driver.ts';
import { ownerOf } from './up-choices.ts';
import { checkVacant } from './vacancy.driver.ts';

type UpCall = Call<typeof upFlags>;

/** What the container's `up` has reported. */
type Reported = Pick<Started, 'dashboard' | 'snapshot'>;

/** These concern this host. */
const hostFlags = ['driver', 'driver-image', 'port', 'owner', 'detach', 'foreground', 'kubeconfig-merge', 'json'];

/** `orrery up --driver docker`: runs the same `up` in a container. Throws `UsageError`, `DockerError` and `StartError`. */
export async function upOnDocker(call: UpCall): Promise<void> {
  const { values, operands, terminal } = call;
  const given = ownFlags(call);
  const chosen = chosenCluster(values, operands[0]);
  const isTemporary = values.ephemeral && chosen.name === undefined && values.data === undefined;
  const owner = ownerOf(values);
  const former = isTemporary ? undefined : await formerNote(chosen, call);
  const files = await StartFiles.read(given, former?.files);
  if (values['kubeconfig-merge'])
    (await import('../../host/kubeconfig/user-kubeconfig.driver.ts')).checkUserKubeconfig();
  const image = values['driver-image'] ?? (isReset(call, 'driver-image') ? undefined : former?.image);
  await checkEngine();
  if (former) await volumeWithData(chosen, former);
  const choices = { image: await imageOf({ image }, terminal), isEphemeral: values.ephemeral };

  const begun = performance.now();
  const cluster = isTemporary ? newTemporaryCluster() : chosen;
  const { root, name } = cluster;
  const container = former?.container ?? newContainerName(name);
  const givenPort = specOfFlags(given).port ?? (isReset(call, 'port') ? undefined : former?.givenPort);
  const port = givenPort ?? files.written.port ?? (values.ephemeral || name !== undefined ? 0 : containerApiPort);
  makeDataFolder(root);
  const lock = await FolderLock.acquire(
    root,
    'command',
    otherLaunchers(root).map(({ processId }) => processId),
  );
  // First, because the relay of a stopped container may still have the former port.
  if (former) await replaceContainer(cluster, former);
  const note: DockerNote = {
    ...(former ?? { format: 1, container, name, volume: values.ephemeral ? undefined : container }),
    ...{ image, givenPort, port: port || (await freeApiPort(former?.port)), files: files.paths, owner },
  };
  writeStartNote(root, { ...readStartNote(root), ephemeral: values.ephemeral });
  // Until the relay runs, nothing else watches the owner.
  const keep = values.ephemeral ? removedIfKilled([root]) : undefined;
  const { result, pid } = await startContainer(cluster, note, choices, terminal, {
    start: (link) => upInContainer(link, cluster, note, { given, files }, call),
    undo: async () => {
      if (former && lastOptions(cluster)) return stopContainer(root, note);
      await removeFromEngine(root, note, terminal);
      removeFromHost(root, !values.ephemeral);
    },
  }).finally(() => {
    keep?.();
    lock.release();
  });
  const tookMs = Math.round(performance.now() - begun);
  const context = values['kubeconfig-merge'] ? await mergeKubeconfig(cluster, terminal) : undefined;
  const options = lastOptions(cluster) as UpOptions;
  const started = { ...result, cluster, options, tookMs, pid, owner, context, container };
  const stays = values.foreground || (values.ephemeral && !values.detach);
  if ((await announce(started, stays, terminal)) === 'signal') await downOnDocker(root, {}, terminal);
}

/** Without the flags of other commands. Throws `UsageError`. */
function ownFlags({ given = {}, values }: UpCall): FlagValues {
  timeoutOf(values);
  if (values.foreground && values.detach) throw new UsageError('--foreground and --detach exclude each other');
  const local = Object.keys(localBinaryFlags).find((flag) => flag in given);
  if (local)
    throw new UsageError(`--driver docker cannot have --${local}: this host's binaries cannot run in the container`);
  return Object.fromEntries(Object.entries(given).filter(([flag]) => flag in upFlags));
}

function isReset({ values: { reset = [] } }: UpCall, flag: string): boolean {
  return reset.flatMap(listed).some((name) => name === flag || name === 'all');
}

/** The note of the cluster that this start resumes. Throws where the directory cannot have this start. */
async function formerNote(cluster: Cluster, { values }: UpCall): Promise<DockerNote | undefined> {
  const { root } = cluster;
  checkDataPath(values.data);
  checkCreatable(root);
  const note = readDockerNote(root);
  if (!note && lastOptions(cluster))
    throw new UsageError(
      `the cluster in ${root} runs without Docker; choose another name or directory, or move it with orrery snapshot export and --from`,
    );
  // A start that was killed has left no options, and is simply repeated. The relay outlasts a stopped container for a while.
  const isUp = note && lastOptions(cluster) && (await isRunning(cluster.adminSocket));
  if (!note || values.ephemeral || (isUp && (await containerState(note.container))?.Running))
    await checkVacant(cluster, values.ephemeral);
  return note;
}

/** Each start has a new container, so that it runs this version's image. */
async function replaceContainer({ root }: Cluster, note: DockerNote): Promise<void> {
  await stopContainer(root, note);
  await removeContainer(note.container);
}

async function upInContainer(
  link: Link,
  { root }: Cluster,
  { name }: DockerNote,
  { given, files }: { readonly given: FlagValues; readonly files: StartFiles },
  { values: { from, ephemeral, reset }, terminal }: UpCall,
): Promise<Reported> {
  const names = new FileNames(await link.ask<string>({ kind: 'directory' }));
  const isFile = from !== undefined && from !== '-' && statSync(from, { throwIfNoEntry: false }) !== undefined;
  if (from !== undefined && !isFile && !/^(-|docker|podman)$/.test(from))
    throw new UsageError(`--from: there is no file ${from}`);
  const copy = isFile ? names.add(from) : from;
  if (isFile && copy) await sendFile(link, from, copy, terminal);
  await sendRuntimeOptions(link, root, name, terminal);
  const flags = {
    ...(await files.send(link, given, names)),
    ...Object.fromEntries(hostFlags.map((flag) => [flag, undefined])),
    from: copy,
    reset: reset?.flatMap(listed).filter((flag) => flag !== 'driver-image'),
    // The container's first process lives as long as the cluster.
    ...(ephemeral && { detach: true, owner: '1' }),
  };
  const io = { names, readsInput: from === '-', startsCluster: true };
  const { dashboard, snapshot } = await remoteResult<Reported>(link, remoteArguments('up', name, flags), terminal, io);
  return { dashboard, snapshot };
}
