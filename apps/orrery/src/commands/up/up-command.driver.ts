import { existsSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { featureGateWarnings } from '@orrery/api/basics';
import { checkModes, machineCniFolder, modesOf, specOfFlags } from '@orrery/cluster/basics';
import { keepsEarlier } from '@orrery/runtime';
import { askAdmin } from '../../channels/admin/admin-socket.driver.ts';
import { WaitTimeoutError } from '../../channels/admin/wait-timeout.ts';
import type { Call } from '../../command-line/command.ts';
import { timeoutOf } from '../../command-line/timeout-flag.ts';
import type { NextStart } from '../../data-directory/cluster-record.ts';
import { explainingDenial, handOver } from '../../data-directory/folder-owner.driver.ts';
import { type Cluster, chosenCluster, newTemporaryCluster } from '../../data-directory/known-clusters.driver.ts';
import { lastOptions, readRecord } from '../../data-directory/record-file.driver.ts';
import type { RunChoice } from '../../data-directory/run-choice-file.driver.ts';
import { readRunChoice, writeRunChoice } from '../../data-directory/run-choice-file.driver.ts';
import { withStoredRelease } from '../../data-directory/stored-release.driver.ts';
import { ownConfigFile, rememberedFlags } from '../../data-directory/stored-spec.driver.ts';
import type { Creation } from '../../drivers/create-cluster.driver.ts';
import { createCluster, vacate } from '../../drivers/create-cluster.driver.ts';
import type { Deadline } from '../../drivers/native/launch.driver.ts';
import { launch, StartError } from '../../drivers/native/launch.driver.ts';
import { problemAndFix } from '../../host/host-checks.ts';
import { missingLoopbackAliases } from '../../host/loopback-aliases.driver.ts';
import { awaitPods } from '../../nodes/volume-data/await-pods.ts';
import type { upFlags } from '../../options/up-flags.ts';
import { specOf } from '../../options/up-options.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { withProgress } from '../../terminal/with-progress.ts';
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
import { ownerOf, wayOf, withPort } from './up-choices.ts';
import { fittedToMappings, givenRunChoice, mapIfRunning, withRememberedChoice } from './up-mappings.driver.ts';
import { checkVacant } from './vacancy.driver.ts';
import { withForeground } from './with-foreground.ts';

// Loaded where needed: whatever this process loads delays the cluster's own.
const userKubeconfig = () => import('../../host/kubeconfig/user-kubeconfig.driver.ts');
const importing = () => import('../cluster-file/cluster-import.driver.ts');

const dashboardTimeoutMs = 3000;

export async function up(given: Call<typeof upFlags>): Promise<void> {
  const call = withoutImageSource(given);
  const { values, operands } = call;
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
  const found = isTemporary ? [] : await checkedDirectory(chosen, call, file);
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
  const flags = { ...asked.flags, ...(file && { config: join(cluster.root, ownConfigFile) }) };
  // The other servers need this one for their quorum.
  const keepsTrying = (readRecord(cluster.root).server?.list.servers.length ?? 1) > 1;
  const awaited = keepsTrying
    ? 'the server to be ready; its services keep trying until orrery down'
    : 'the cluster to be ready';
  const next = { spec: specOf(options), owner, flags };
  const creation: Creation = {
    way: wayOf(call),
    found,
    ephemeral,
    timeoutMs,
    fill: file && ((signal) => file.fill(cluster, options, signal)),
    launch: (signal) => start(cluster, next, runChoice, { timeoutMs, awaited, signal }, terminal),
    afterFailure: file ? 'delete' : keepsTrying ? 'keepTrying' : undefined,
  };
  const pid = await createCluster(cluster, creation, terminal);
  if (file && containers === 'runc') {
    const waiting = async () => 'waiting for the pods to be Ready again';
    for (const warning of await withProgress(terminal, waiting, awaitPods(cluster))) terminal.warn(warning);
  }
  const tookMs = Math.round(performance.now() - begun);
  const context = merges ? await mergeKubeconfig(cluster, terminal) : undefined;
  if (options.cni)
    terminal.note(
      `the nodes stay NotReady until you apply a network plugin's manifests, or put its configuration in ${options.nodes > 1 ? cluster.node('NODE').cniConfig : machineCniFolder}`,
    );
  const dashboard = await dashboardAddress(cluster);
  const run = runChoice.mappings.length > 0 ? await currentMappings(cluster.adminSocket) : undefined;
  announceMappings(run, terminal);
  const started = { cluster, tookMs, pid, owner, context, dashboard, run, snapshot: file?.name };
  if ((await announce(started, ephemeral && !values.detach, terminal)) === 'signal')
    await (await import('../down/down-command.driver.ts')).down(cluster.root, false, terminal);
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
  return askAdmin(adminSocket, ['dashboard'], dashboardTimeoutMs).then(
    ({ url }) => url,
    () => undefined,
  );
}

/** Returns its contents. Throws where this start cannot use them. */
async function checkedDirectory(cluster: Cluster, call: Call<typeof upFlags>, file?: ClusterImport): Promise<string[]> {
  const { root } = cluster;
  const { values, terminal } = call;
  // A mistake in the command line is reported first, whatever the directory contains.
  const typed = specOfFlags(values);
  checkModes(
    typed,
    modesOf(typed).filter((mode) => mode !== 'oneProcess'),
  );
  checkDataPath(values.data);
  checkCreatable(root);
  const isRetry = readRecord(root).unfilled !== undefined;
  const found = await vacate(root, file && wayOf(call), terminal).catch(explainingDenial(root));
  file?.checkContents(root, found, isRetry);
  await checkVacant(cluster, values.ephemeral);
  return found;
}

/** The options with what the data directory has decided. Throws where they contradict it. */
async function fittedTo(cluster: Cluster, call: Call<typeof upFlags>, file?: ClusterImport): Promise<AskedOptions> {
  const { root, name } = cluster;
  const { values, terminal } = call;
  const remembered = keepsEarlier('forgetsFlags') ? {} : rememberedFlags(root);
  const asked = await askedOptions(call, remembered ?? {}, name !== undefined, file?.spec);
  checkFixedOptions(root, asked);
  for (const warning of [nodeCountWarning(root, asked.nodes), brokerChangeWarning(lastOptions(cluster), asked)])
    if (warning) terminal.warn(warning);
  const options = withStoredRelease(asked, root);
  if (!options.runtimeConfig || values['runtime-config'] || values.config !== undefined) return options;
  // The cluster may have been upgraded since the option was given.
  return (await import('@orrery/cluster/runtime-config')).withoutAbsentApis(options);
}

async function start(
  cluster: Cluster,
  next: NextStart,
  runChoice: RunChoice,
  deadline: Deadline,
  terminal: Terminal,
): Promise<number | undefined> {
  const { root, archives, kubeconfig } = cluster;
  const { containers, runtimeSocket } = next.spec;
  const [earlierChoice, hadKubeconfig] = [readRunChoice(root), existsSync(kubeconfig)];
  const changesChoice = JSON.stringify(earlierChoice) !== JSON.stringify(runChoice);
  try {
    if (changesChoice) await writeRunChoice(root, runChoice);
    if (containers === 'runc') {
      await (await import('../../nodes/images/example-images.ts')).ensureExampleImages(cluster);
      await (await import('../../nodes/images/runtime-options.ts')).warnOfRuntimeOptions(root, terminal);
    }
    const pid = await launch(cluster, next, deadline, terminal);
    if (runtimeSocket)
      await (await import('../../nodes/external-runtime/runtime-images.driver.ts')).loadMissingImages(
        runtimeSocket,
        archives,
        terminal,
      );
    return pid;
  } catch (error) {
    // Its launcher keeps trying.
    if (error instanceof WaitTimeoutError && readRecord(root).server) throw error;
    if (changesChoice && existsSync(root)) await writeRunChoice(root, earlierChoice).then(() => handOver(root));
    if (!hadKubeconfig) rmSync(kubeconfig, { force: true });
    throw pointingToDoctor(error);
  }
}
