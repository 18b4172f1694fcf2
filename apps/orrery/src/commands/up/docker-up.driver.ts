import { existsSync } from 'node:fs';
import { type FlagValues, listed, specOfFlags, UsageError } from '@orrery/cluster/basics';
import { isRunning } from '../../channels/admin/admin-socket.driver.ts';
import { containerApiPort } from '../../channels/container-link/container-layout.ts';
import type { DockerNote } from '../../data-directory/cluster-record.ts';
import type { Cluster } from '../../data-directory/known-clusters.driver.ts';
import { lastOptions, readRecord, updateRecord } from '../../data-directory/record-file.driver.ts';
import { removeEntries } from '../../data-directory/remove-data.driver.ts';
import { rememberedFlags, remembering } from '../../data-directory/stored-spec.driver.ts';
import { isRepeat, vacate } from '../../drivers/create-cluster.driver.ts';
import { containerState, newContainerName, removeContainer } from '../../drivers/docker/cluster-container.driver.ts';
import { imageOf, startRelay, volumeWithData } from '../../drivers/docker/docker-cluster.driver.ts';
import { checkEngine, checkEngineForSimulation, engineFacts } from '../../drivers/docker/engine.driver.ts';
import { entriesToMove, sendEntries } from '../../drivers/docker/host-entries.driver.ts';
import type { Link } from '../../drivers/docker/link.driver.ts';
import { sendFile } from '../../drivers/docker/link-files.driver.ts';
import { FileNames, remoteArguments } from '../../drivers/docker/remote-arguments.ts';
import { remoteResult } from '../../drivers/docker/remote-command.driver.ts';
import { startContainer } from '../../drivers/docker/start-container.driver.ts';
import { StartFiles } from '../../drivers/docker/start-files.driver.ts';
import { stopCluster } from '../../drivers/stop-cluster.driver.ts';
import { freeApiPort } from '../../host/api-port.driver.ts';
import { localBinaryFlags, refuseLocalBinaries } from '../../options/local-binary-flags.ts';
import { inheritedFlags } from '../../options/remembered-flags.ts';
import { type UpCall, upFlags } from '../../options/up-flags.ts';
import type { Started } from './announce.driver.ts';
import { isReset, wayOf } from './up-choices.ts';
import type { UpPlan } from './up-command.driver.ts';
import { needsStart } from './up-mappings.driver.ts';
import { checkDataPath, checkVacant } from './vacancy.driver.ts';

/** What the container's `up` has reported. */
type Reported = Pick<Started, 'dashboard' | 'snapshot'>;

/** These concern this host. */
const hostFlags = ['driver', 'driver-image', 'port', 'owner', 'detach', 'foreground', 'kubeconfig-merge', 'json'];

/** `orrery up --driver docker` runs the same `up` in a container. Throws `UsageError`, `DockerError` and `StartError`. */
export async function planOnDocker(call: UpCall, chosen?: Cluster): Promise<UpPlan> {
  const { values, terminal } = call;
  const typed: FlagValues = Object.fromEntries(Object.entries(call.given ?? {}).filter(([flag]) => flag in upFlags));
  refuseLocalBinaries(typed);
  const { found, former, moved = [] } = chosen ? await checkedDirectory(chosen, call) : {};
  const remembered = inheritedFlags(
    (chosen && readRecord(chosen.root).asked && rememberedFlags(chosen.root)) ?? {},
    typed,
    resetOf(call),
  );
  // The container remembers its flags itself, apart from those of a restore, which go there with its data.
  const given = former ? typed : { ...remembered, ...typed };
  const files = await StartFiles.read(given, former?.files);
  const image = values['driver-image'] ?? (isReset(values, 'driver-image') ? undefined : former?.image);
  const { driverCapabilities: capabilities, containers } = {
    ...files.written,
    ...specOfFlags({ ...remembered, ...typed }),
  };
  if (containers === 'runc') await checkEngine();
  const limit = await checkEngineForSimulation();
  if (limit && containers !== 'simulated') terminal.warn(limit);
  const { identity: engine, product } = await engineFacts();
  // Podman deletes an anonymous volume with any container that has it, so a lasting fork would lose its data.
  const isAnonymous = values.ephemeral && product !== 'Podman';
  if (chosen && former && !isRepeat(chosen.root)) await volumeWithData(chosen, former);
  const choices = { image: await imageOf({ image }, terminal), isEphemeral: values.ephemeral };

  return async (cluster, { owner, create }) => {
    const { root, name } = cluster;
    const container = former?.container ?? newContainerName(name);
    const givenPort = specOfFlags(given).port ?? (isReset(values, 'port') ? undefined : former?.givenPort);
    const port = givenPort ?? files.written.port ?? (values.ephemeral || name !== undefined ? 0 : containerApiPort);
    let reported: Reported = {};
    let relay: number | undefined;
    const start = async (): Promise<void> => {
      const note: DockerNote = {
        ...(former ?? { format: 1, container, name, volume: isAnonymous ? undefined : container }),
        ...{ engine, image, givenPort, port: port || (await freeApiPort(former?.port)), files: files.paths, owner },
        capabilities,
      };
      relay = await startContainer(cluster, note, choices, terminal, async (link) => {
        await sendEntries(link, cluster, note, moved, terminal);
        reported = await upInContainer(link, { name: note.name, root }, { given, files }, call);
      });
      await updateRecord(root, remembering(root, { ...remembered, ...typed }));
    };
    const resume = async (): Promise<number | undefined> => {
      // A cluster that has only lost its relay keeps its pods.
      const runs = lastOptions(cluster) && !needsStart(cluster, call) && (await containerState(container))?.Running;
      if (runs) return startRelay(cluster, terminal);
      // Each start has a new container, so that it runs this version's image.
      await stopCluster(root, terminal);
      await removeContainer(container);
      return start().then(() => relay);
    };
    const finish = async (): Promise<number | undefined> => {
      await removeEntries(root, moved);
      // It has gone into the volume with them.
      await updateRecord(root, { directory: undefined });
      return relay;
    };
    const pid = await create(former ? { launch: resume } : { found, fill: start, launch: finish });
    return { ...reported, pid, container };
  };
}

/** `former` is the cluster that this start resumes, and `moved` are the entries with which a new one begins. Throws where the directory cannot have this start. */
async function checkedDirectory(
  cluster: Cluster,
  call: UpCall,
): Promise<{ found: string[]; moved: string[]; former?: DockerNote }> {
  const { root, adminSocket } = cluster;
  const { values, terminal } = call;
  checkDataPath(root, values.data);
  const found = await vacate(root, wayOf(call), terminal);
  const { docker: former, resolved } = readRecord(root);
  const moved = former ? [] : await entriesToMove(cluster, found);
  // The relay outlasts a stopped container for a while.
  const isUp =
    former && resolved && (await isRunning(adminSocket)) && (await containerState(former.container))?.Running;
  if (!former || values.ephemeral || isUp) await checkVacant(cluster, values.ephemeral);
  return { found, moved, former };
}

function resetOf({ values: { reset = [] } }: UpCall): string[] {
  return reset.flatMap(listed).filter((flag) => flag !== 'driver-image' && !Object.hasOwn(localBinaryFlags, flag));
}

async function upInContainer(
  link: Link,
  { name, root }: Pick<DockerNote, 'name'> & Pick<Cluster, 'root'>,
  { given, files }: { readonly given: FlagValues; readonly files: StartFiles },
  call: UpCall,
): Promise<Reported> {
  const { values, terminal } = call;
  const { from, ephemeral } = values;
  const names = new FileNames(await link.ask<string>({ kind: 'directory' }), { name, root });
  if (from && from !== '-' && !existsSync(from)) throw new UsageError(`--from: there is no file ${from}`);
  const copy = from && from !== '-' ? names.add(from) : from;
  if (from && copy && copy !== from) await sendFile(link, from, copy, terminal);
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
