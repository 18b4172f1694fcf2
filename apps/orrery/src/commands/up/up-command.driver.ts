import { existsSync, mkdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { featureGateWarnings } from '@orrery/api/basics';
import { checkModes, machineCniFolder, modesOf, specOfFlags } from '@orrery/cluster/basics';
import { FileDisk, keepsEarlier } from '@orrery/runtime';
import { askAdmin } from '../../channels/admin/admin-socket.driver.ts';
import { WaitTimeoutError } from '../../channels/admin/wait-timeout.ts';
import type { Call } from '../../command-line/command.ts';
import { UsageError } from '../../command-line/command-line.ts';
import { timeoutOf } from '../../command-line/timeout-flag.ts';
import { rememberedFlags } from '../../data-directory/flags-file.driver.ts';
import { FolderLock, otherLaunchers } from '../../data-directory/folder-lock.driver.ts';
import { explainingDenial, makeDataFolder } from '../../data-directory/folder-owner.driver.ts';
import { unfinishedImportFile } from '../../data-directory/initial-snapshot.ts';
import {
  type Cluster,
  chosenCluster,
  lastOptions,
  newTemporaryCluster,
} from '../../data-directory/known-clusters.driver.ts';
import { type RunChoice, replaceRunChoice } from '../../data-directory/run-choice-file.driver.ts';
import { readServerNote } from '../../data-directory/server-note.driver.ts';
import { readStartNote, writeStartNote } from '../../data-directory/start-note.driver.ts';
import { withStoredRelease } from '../../data-directory/stored-release.ts';
import { launch, StartError } from '../../drivers/native/launch.driver.ts';
import { problemAndFix } from '../../host/host-checks.ts';
import { missingLoopbackAliases } from '../../host/loopback-aliases.driver.ts';
import type { RunOptions } from '../../launcher/run-cluster.driver.ts';
import type { upFlags } from '../../options/up-flags.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import type { ClusterImport } from '../cluster-file/cluster-import.driver.ts';
import { currentMappings } from '../image/mapping-requests.ts';
import { announceMappings } from '../image/mapping-texts.ts';
import { announce, mergeKubeconfig } from './announce.driver.ts';
import { type AskedOptions, askedOptions } from './asked-options.driver.ts';
import { withContainerDefaults } from './container-defaults.ts';
import { checkCreatable, checkDataPath } from './data-path.driver.ts';
import { withFileDefaults } from './file-defaults.ts';
import { brokerChangeWarning, checkFixedOptions, nodeCountWarning } from './fixed-options.ts';
import { modeOnHost, pointingToDoctor } from './mode-on-host.driver.ts';
import { ownerOf, withPort } from './up-choices.ts';
import { fittedToMappings, givenRunChoice, mapIfRunning, withRememberedChoice } from './up-mappings.driver.ts';
import { checkVacant } from './vacancy.driver.ts';
import { withForeground } from './with-foreground.ts';

// Loaded where needed: whatever this process loads delays the cluster's own.
const userKubeconfig = () => import('../../host/kubeconfig/user-kubeconfig.driver.ts');
const importing = () => import('../cluster-file/cluster-import.driver.ts');
const stopping = () => import('../down/down-command.driver.ts');

const dashboardTimeoutMs = 3000;

export async function up(given: Call<typeof upFlags>): Promise<void> {
  const call = withoutImageSource(given);
  const { values, operands } = call;
  if (values.foreground && values.detach) throw new UsageError('--foreground and --detach exclude each other');
  // An ephemeral cluster is in the foreground anyway.
  await (values.ephemeral ? bringUp(call) : withForeground(call, chosenCluster(values, operands[0]).root, bringUp));
}

/** Starts a cluster in the background, waits until its nodes are ready, and says what to try. */
async function bringUp(call: Call<typeof upFlags>): Promise<void> {
  const { values, operands, terminal } = call;
  const { ephemeral, 'kubeconfig-merge': merges } = values;
  const chosen = chosenCluster(values, operands[0]);
  const owner = ownerOf(values);
  const timeoutMs = timeoutOf(values);
  const isTemporary = ephemeral && chosen.name === undefined && values.data === undefined;
  const givenChoice = await givenRunChoice(values);
  if (!isTemporary && (await mapIfRunning(chosen, givenChoice, call))) return;
  const file = values.from === undefined ? undefined : await (await importing()).ClusterImport.open(values.from, call);
  const asked = isTemporary ? await askedOptions(call, {}, false, file?.spec) : await fittedTo(chosen, call, file);
  file?.checkOptions(asked);
  for (const warning of featureGateWarnings(asked)) terminal.warn(warning);
  // What is wrong with these is better said before anything starts.
  if (asked.storage !== undefined) (await import('@orrery/cluster')).etcdChoice(asked);
  if (merges) (await userKubeconfig()).checkUserKubeconfig();
  const runChoice = isTemporary ? givenChoice : withRememberedChoice(givenChoice, chosen.root, values);
  const fitted = fittedToMappings(asked, runChoice, values);
  const { bus, containers } = modeOnHost(fitted, isTemporary ? undefined : chosen.root, terminal);
  const aliases = asked.topology === 'ha' && (await missingLoopbackAliases());
  if (aliases) throw new StartError(problemAndFix(aliases));

  const begun = performance.now();
  const cluster = isTemporary ? newTemporaryCluster() : chosen;
  const options = withContainerDefaults(withFileDefaults({ ...(await withPort(asked, cluster)), bus, containers }));
  const choices = { ephemeral, owner, timeoutMs, runChoice, isImport: file !== undefined };
  const startWith = (all: RunOptions) => start(cluster, all, choices, terminal);
  const pid = await (file ? file.start(cluster, options, startWith) : startWith(options));
  const tookMs = Math.round(performance.now() - begun);
  const context = merges ? await mergeKubeconfig(cluster, terminal) : undefined;
  if (options.cni)
    terminal.note(
      `the nodes stay NotReady until you apply a network plugin's manifests, or put its configuration in ${options.nodes > 1 ? cluster.node('NODE').cniConfig : machineCniFolder}`,
    );
  const dashboard = await dashboardAddress(cluster);
  const run = runChoice.mappings.length > 0 ? await currentMappings(cluster.adminSocket) : undefined;
  announceMappings(run, terminal);
  const started = { cluster, options, tookMs, pid, owner, context, dashboard, run, snapshot: file?.name };
  if ((await announce(started, ephemeral && !values.detach, terminal)) === 'signal')
    await (await stopping()).down(cluster.root, false, terminal);
}

/** Scripts pass one set of flags to all their commands, and `image load` has a `--from` too. */
function withoutImageSource(call: Call<typeof upFlags>): Call<typeof upFlags> {
  const { from = '' } = call.values;
  if (!/^(docker|podman)$/.test(from) || statSync(from, { throwIfNoEntry: false })?.isFile()) return call;
  call.terminal.warn(`--from ${from} is for orrery image load, and is ignored`);
  return { ...call, values: { ...call.values, from: undefined } };
}

/** `undefined` where it does not run: `orrery dashboard` says why. */
function dashboardAddress({ adminSocket }: Cluster): Promise<string | undefined> {
  return askAdmin<{ url: string }>(adminSocket, '/dashboard/', dashboardTimeoutMs).then(
    ({ url }) => url,
    () => undefined,
  );
}

/** The options with what the data directory has decided. Throws where they contradict it. */
async function fittedTo(cluster: Cluster, call: Call<typeof upFlags>, file?: ClusterImport): Promise<AskedOptions> {
  const { root, name } = cluster;
  const { values, terminal } = call;
  // A mistake in the command line is reported first, whatever the directory contains.
  const typed = specOfFlags(values);
  checkModes(
    typed,
    modesOf(typed).filter((mode) => mode !== 'oneProcess'),
  );
  checkDataPath(values.data);
  checkCreatable(root);
  await file?.makeRoom(root).catch(explainingDenial(root));
  await checkVacant(cluster, values.ephemeral);
  if (existsSync(join(root, unfinishedImportFile)))
    throw new UsageError(`the import into ${root} has not finished; repeat orrery up --from FILE`);
  const remembered = keepsEarlier('forgetsFlags') ? {} : await rememberedFlags(root).catch(explainingDenial(root));
  const asked = await askedOptions(call, remembered ?? {}, name !== undefined, file?.spec);
  checkFixedOptions(root, asked);
  for (const warning of [nodeCountWarning(root, asked.nodes), brokerChangeWarning(lastOptions(cluster), asked)])
    if (warning) terminal.warn(warning);
  const options = await withStoredRelease(asked, { disk: new FileDisk(root), root }).catch(explainingDenial(root));
  if (!options.runtimeConfig || typed.runtimeConfig?.length || values.config !== undefined) return options;
  // The cluster may have been upgraded since the option was given.
  return (await import('@orrery/cluster/runtime-config')).withoutAbsentApis(options);
}

interface StartChoices {
  readonly ephemeral: boolean;
  readonly owner: number | undefined;
  readonly timeoutMs: number;
  readonly runChoice: RunChoice;
  /** An import builds the example's images itself. */
  readonly isImport: boolean;
}

async function start(
  cluster: Cluster,
  options: RunOptions,
  { ephemeral, owner, timeoutMs, runChoice, isImport }: StartChoices,
  terminal: Terminal,
): Promise<number | undefined> {
  const { root } = cluster;
  makeDataFolder(root);
  const lock = await FolderLock.acquire(root, 'command').catch(explainingDenial(root));
  mkdirSync(cluster.logs, { recursive: true, mode: 0o700 });
  writeStartNote(root, { ...readStartNote(root), ephemeral });
  const revertRunChoice = replaceRunChoice(root, runChoice);
  // The other servers need this one for their quorum.
  const keepsTrying = (readServerNote(root)?.list.servers.length ?? 1) > 1;
  const awaited = keepsTrying
    ? 'the server to be ready; its services keep trying until orrery down'
    : 'the cluster to be ready';
  const hadKubeconfig = existsSync(cluster.kubeconfig);
  try {
    if (options.containers === 'runc' && !isImport)
      await (await import('../../nodes/images/example-images.ts')).ensureExampleImages(cluster);
    if (options.containers === 'runc')
      await (await import('../../nodes/images/runtime-options.ts')).warnOfRuntimeOptions(root, terminal);
    const pid = await launch(cluster, options, owner, { timeoutMs, awaited }, terminal);
    if (options.runtimeSocket)
      await (await import('../../nodes/external-runtime/runtime-images.driver.ts')).loadMissingImages(
        options.runtimeSocket,
        cluster.archives,
        terminal,
      );
    return pid;
  } catch (error) {
    if (keepsTrying && error instanceof WaitTimeoutError) throw error;
    if (ephemeral || error instanceof WaitTimeoutError) await (await stopping()).stopCluster(root, terminal);
    if (ephemeral) await (await stopping()).removeCluster(root, terminal);
    else revertRunChoice();
    if (!hadKubeconfig && otherLaunchers(root).length === 0) rmSync(cluster.kubeconfig, { force: true });
    throw pointingToDoctor(error);
  } finally {
    lock.release();
  }
}
