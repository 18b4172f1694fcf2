import { statSync } from 'node:fs';
import { type FlagValues, listed, specOfFlags, UsageError } from '@orrery/cluster/basics';
import { isRunning } from '../../channels/admin/admin-socket.driver.ts';
import { containerApiPort } from '../../channels/container-link/container-layout.ts';
import type { Call } from '../../command-line/command.ts';
import { timeoutOf } from '../../command-line/timeout-flag.ts';
import type { DockerNote } from '../../data-directory/cluster-record.ts';
import { type Cluster, chosenCluster, newTemporaryCluster } from '../../data-directory/known-clusters.driver.ts';
import { lastOptions, readRecord, updateRecord } from '../../data-directory/record-file.driver.ts';
import { removeEntries } from '../../data-directory/remove-data.driver.ts';
import { rememberedFlags, remembering } from '../../data-directory/stored-spec.driver.ts';
import type { Creation } from '../../drivers/create-cluster.driver.ts';
import { createCluster, isRepeat, vacate } from '../../drivers/create-cluster.driver.ts';
import {
  checkEngine,
  containerState,
  newContainerName,
  removeContainer,
} from '../../drivers/docker/cluster-container.driver.ts';
import { imageOf, startRelay, volumeWithData } from '../../drivers/docker/cluster-link.driver.ts';
import { entriesToMove, sendEntries } from '../../drivers/docker/host-entries.driver.ts';
import type { Link } from '../../drivers/docker/link.driver.ts';
import { sendFile } from '../../drivers/docker/link-files.driver.ts';
import { FileNames, remoteArguments } from '../../drivers/docker/remote-arguments.ts';
import { remoteResult } from '../../drivers/docker/remote-command.driver.ts';
import { startContainer } from '../../drivers/docker/start-container.driver.ts';
import { StartFiles } from '../../drivers/docker/start-files.driver.ts';
import { stopCluster } from '../../drivers/stop-cluster.driver.ts';
import { freeApiPort } from '../../host/api-port.driver.ts';
import { localBinaryFlags } from '../../options/local-binary-flags.ts';
import { inheritedFlags } from '../../options/remembered-flags.ts';
import { upFlags } from '../../options/up-flags.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { down } from '../down/down-command.driver.ts';
import { announce, mergeKubeconfig, type Started } from './announce.driver.ts';
import { checkCreatable, checkDataPath } from './data-path.driver.ts';
import { ownerOf, wayOf } from './up-choices.ts';
import { needsStart } from './up-mappings.driver.ts';
import { checkVacant } from './vacancy.driver.ts';

type UpCall = Call<typeof upFlags>;

/** What the container's `up` has reported. */
type Reported = Pick<Started, 'dashboard' | 'snapshot'>;

/** These concern this host. */
const hostFlags = ['driver', 'driver-image', 'port', 'owner', 'detach', 'foreground', 'kubeconfig-merge', 'json'];

/** `orrery up --driver docker`: runs the same `up` in a container. Throws `UsageError`, `DockerError` and `StartError`. */
export async function upOnDocker(call: UpCall): Promise<void> {
  const { values, operands, terminal } = call;
  const typed = ownFlags(call);
  const chosen = chosenCluster(values, operands[0]);
  const isTemporary = values.ephemeral && chosen.name === undefined && values.data === undefined;
  const owner = ownerOf(values);
  const { found, former, moved } = isTemporary ? { found: [], moved: [] } : await checkedDirectory(chosen, call);
  // What a restore has remembered goes to the container with its data.
  const remembered =
    former || isTemporary ? {} : inheritedFlags(rememberedFlags(chosen.root) ?? {}, typed, resetOf(call));
  const given = { ...remembered, ...typed };
  const files = await StartFiles.read(given, former?.files);
  if (values['kubeconfig-merge'])
    (await import('../../host/kubeconfig/user-kubeconfig.driver.ts')).checkUserKubeconfig();
  const image = values['driver-image'] ?? (isReset(call, 'driver-image') ? undefined : former?.image);
  const engine = await checkEngine();
  if (former && !isRepeat(chosen.root)) await volumeWithData(chosen, former);
  const choices = { image: await imageOf({ image }, terminal), isEphemeral: values.ephemeral };

  const begun = performance.now();
  const cluster = isTemporary ? newTemporaryCluster() : chosen;
  const { root, name } = cluster;
  const container = former?.container ?? newContainerName(name);
  const givenPort = specOfFlags(given).port ?? (isReset(call, 'port') ? undefined : former?.givenPort);
  const port = givenPort ?? files.written.port ?? (values.ephemeral || name !== undefined ? 0 : containerApiPort);
  let reported: Reported = {};
  let relay: number | undefined;
  const start = async (): Promise<number | undefined> => {
    // Each start has a new container, so that it runs this version's image. The relay of a stopped one may still have the former port.
    if (former) await stopCluster(root, terminal).then(() => removeContainer(container));
    const note: DockerNote = {
      ...(former ?? { format: 1, container, name, volume: values.ephemeral ? undefined : container }),
      ...{ engine, image, givenPort, port: port || (await freeApiPort(former?.port)), files: files.paths, owner },
    };
    return startContainer(cluster, note, choices, terminal, async (link) => {
      await sendEntries(link, cluster, note, moved, terminal);
      reported = await upInContainer(link, note, { given, files }, call);
    });
  };
  const steps: Pick<Creation, 'fill' | 'launch'> = former
    ? {
        launch: async () =>
          (values.ephemeral || needsStart(cluster, call) ? undefined : await resumedRelay(cluster, former, terminal)) ??
          start(),
      }
    : { fill: async () => void (relay = await start()), launch: async () => relay };
  const creation = { way: wayOf(call), found, ephemeral: values.ephemeral, timeoutMs: timeoutOf(values), ...steps };
  const pid = await createCluster(cluster, creation, terminal);
  await removeEntries(root, moved);
  const asked = inheritedFlags(readRecord(root).asked ?? {}, given, resetOf(call));
  await updateRecord(root, remembering(root, { ...asked, ...given }));
  const tookMs = Math.round(performance.now() - begun);
  const context = values['kubeconfig-merge'] ? await mergeKubeconfig(cluster, terminal) : undefined;
  const stays = values.foreground || (values.ephemeral && !values.detach);
  if ((await announce({ ...reported, cluster, tookMs, pid, owner, context, container }, stays, terminal)) === 'signal')
    await down(root, false, terminal);
}

/** `former` is the cluster that this start resumes, and `moved` are the entries with which a new one begins. Throws where the directory cannot have this start. */
async function checkedDirectory(
  cluster: Cluster,
  call: UpCall,
): Promise<{ found: string[]; moved: string[]; former?: DockerNote }> {
  const { root, adminSocket } = cluster;
  const { values, terminal } = call;
  checkDataPath(values.data);
  checkCreatable(root);
  const found = await vacate(root, wayOf(call), terminal);
  const { docker: former, resolved } = readRecord(root);
  const moved = former ? [] : await entriesToMove(cluster, found);
  // The relay outlasts a stopped container for a while.
  const isUp =
    former && resolved && (await isRunning(adminSocket)) && (await containerState(former.container))?.Running;
  if (!former || values.ephemeral || isUp) await checkVacant(cluster, values.ephemeral);
  return { found, moved, former };
}

/** A cluster that has only lost its relay keeps its container and its pods. */
async function resumedRelay(
  cluster: Cluster,
  { container }: DockerNote,
  terminal: Terminal,
): Promise<number | undefined> {
  const runs = lastOptions(cluster) && (await containerState(container))?.Running;
  return runs ? startRelay(cluster, terminal) : undefined;
}

/** Without the flags of other commands. Throws `UsageError`. */
function ownFlags({ given = {}, values }: UpCall): FlagValues {
  timeoutOf(values);
  const local = Object.keys(localBinaryFlags).find((flag) => flag in given);
  if (local)
    throw new UsageError(`--driver docker cannot have --${local}: this host's binaries cannot run in the container`);
  return Object.fromEntries(Object.entries(given).filter(([flag]) => flag in upFlags));
}

function resetOf({ values: { reset = [] } }: UpCall): string[] {
  return reset.flatMap(listed).filter((flag) => flag !== 'driver-image' && !Object.hasOwn(localBinaryFlags, flag));
}

function isReset({ values: { reset = [] } }: UpCall, flag: string): boolean {
  return reset.flatMap(listed).some((name) => name === flag || name === 'all');
}

async function upInContainer(
  link: Link,
  { name }: DockerNote,
  { given, files }: { readonly given: FlagValues; readonly files: StartFiles },
  call: UpCall,
): Promise<Reported> {
  const { values, terminal } = call;
  const { from, ephemeral } = values;
  const names = new FileNames(await link.ask<string>({ kind: 'directory' }));
  const isFile = from !== undefined && from !== '-' && statSync(from, { throwIfNoEntry: false }) !== undefined;
  if (from !== undefined && !isFile && !/^(-|docker|podman)$/.test(from))
    throw new UsageError(`--from: there is no file ${from}`);
  const copy = isFile ? names.add(from) : from;
  if (isFile && copy) await sendFile(link, from, copy, terminal);
  const flags = {
    ...(await files.send(link, given, names)),
    ...Object.fromEntries(hostFlags.map((flag) => [flag, undefined])),
    from: copy,
    reset: resetOf(call),
    // The container's first process lives as long as the cluster.
    ...(ephemeral && { detach: true, owner: '1' }),
  };
  const io = { names, readsInput: from === '-', startsCluster: true };
  const { dashboard, snapshot } = await remoteResult<Reported>(link, remoteArguments('up', name, flags), terminal, io);
  return { dashboard, snapshot };
}
