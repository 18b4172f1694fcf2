import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { featureGateWarnings } from '@orrery/api/basics';
import { checkModes, machineCniFolder, modesOf, specOfFlags } from '@orrery/cluster/basics';
import { askAdmin } from '../../channels/admin/admin-socket.driver.ts';
import { WaitTimeoutError } from '../../channels/admin/wait-timeout.ts';
import { creationStateOf, type NextStart } from '../../data-directory/cluster-record.ts';
import { explainingDenial, handOver } from '../../data-directory/folder-owner.driver.ts';
import type { Cluster } from '../../data-directory/known-clusters.driver.ts';
import { hasOtherServers, lastOptions, readRecord } from '../../data-directory/record-file.driver.ts';
import { type RunChoice, readRunChoice, writeRunChoice } from '../../data-directory/run-choice-file.driver.ts';
import { ownConfigFile, rememberedFlags, withStoredRelease } from '../../data-directory/stored-spec.driver.ts';
import { vacate } from '../../drivers/create-cluster.driver.ts';
import { type Deadline, launch, StartError } from '../../drivers/native/launch.driver.ts';
import { problemAndFix } from '../../host/host-checks.ts';
import { missingLoopbackAliases } from '../../host/loopback-aliases.driver.ts';
import { awaitPods } from '../../nodes/volume-data/await-pods.ts';
import type { UpCall } from '../../options/up-flags.ts';
import { specOf } from '../../options/up-options.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { withProgress } from '../../terminal/with-progress.ts';
import type { ClusterImport } from '../cluster-file/cluster-import.driver.ts';
import { announceMappings, currentMappings } from '../image/mapping-client.ts';
import { askedOptions } from './asked-options.driver.ts';
import { brokerChangeWarning, checkFixedOptions, nodeCountWarning } from './fixed-options.ts';
import { modeOnHost, pointingToDoctor } from './mode-on-host.driver.ts';
import { fittedToDriver, wayOf, withPort } from './up-choices.ts';
import type { UpPlan } from './up-command.driver.ts';
import { fittedToMappings, givenRunChoice, mapIfRunning, withRememberedChoice } from './up-mappings.driver.ts';
import { checkDataPath, checkVacant } from './vacancy.driver.ts';

// Loaded where needed: whatever this process loads delays the cluster's own.
const importing = () => import('../cluster-file/cluster-import.driver.ts');

const dashboardTimeoutMs = 3000;

/** Resolves with nothing where the cluster runs, and has only needed image mappings. */
export async function planNative(call: UpCall, chosen?: Cluster): Promise<UpPlan | undefined> {
  const { values, terminal } = call;
  const givenChoice = await givenRunChoice(values);
  if (chosen && (await mapIfRunning(chosen, givenChoice, call))) return undefined;
  const file = values.from === undefined ? undefined : await (await importing()).ClusterImport.open(values.from, call);
  const found = chosen && (await checkedDirectory(chosen, call, file));
  const { options: asked, flags: lasting } = await (chosen
    ? fittedTo(chosen, call, file)
    : askedOptions(call, {}, false, file?.spec));
  file?.checkOptions(asked);
  for (const warning of featureGateWarnings(asked)) terminal.warn(warning);
  // What is wrong with these is better said before anything starts.
  if (asked.storage !== undefined) (await import('@orrery/cluster')).etcdChoice(asked);
  const runChoice = chosen ? withRememberedChoice(givenChoice, chosen.root, values) : givenChoice;
  const fitted = fittedToMappings(asked, runChoice, values);
  const { bus, containers } = modeOnHost(fitted, chosen?.root, terminal);
  const aliases = asked.topology === 'ha' && (await missingLoopbackAliases());
  if (aliases) throw new StartError(problemAndFix(aliases));

  return async (cluster, { owner, timeoutMs, create }) => {
    const options = fittedToDriver({ ...(await withPort(asked, cluster)), bus, containers });
    const flags = { ...lasting, ...(file && { config: join(cluster.root, ownConfigFile) }) };
    // The other servers need this one for their quorum.
    const keepsTrying = hasOtherServers(cluster.root);
    const awaited = keepsTrying
      ? 'the server to be ready; its services keep trying until orrery down'
      : 'the cluster to be ready';
    const next = { spec: specOf(options), owner, flags };
    const pid = await create({
      found,
      fill: file && ((signal) => file.fill(cluster, options, signal)),
      launch: (signal) => start(cluster, next, runChoice, { timeoutMs, awaited, signal }, terminal),
      afterFailure: file ? 'delete' : keepsTrying ? 'keepTrying' : undefined,
    });
    const waiting = async () => 'waiting for the pods to be Ready again';
    if (file && containers === 'runc') await withProgress(terminal, waiting, awaitPods(cluster, terminal));
    const cniFolder = options.nodes > 1 ? cluster.node('NODE').cniConfig : machineCniFolder;
    if (options.cni)
      terminal.note(
        `the nodes stay NotReady until you apply a network plugin's manifests, or put its configuration in ${cniFolder}`,
      );
    // Where it does not run, `orrery dashboard` says why.
    const dashboard = await askAdmin(cluster.adminSocket, ['dashboard'], dashboardTimeoutMs).catch(() => undefined);
    const run = runChoice.mappings.length > 0 ? await currentMappings(cluster.adminSocket) : undefined;
    announceMappings(run, terminal);
    return { pid, dashboard: dashboard?.url, run, snapshot: file?.name };
  };
}

/** Returns its contents. Throws where this start cannot use them. */
async function checkedDirectory(cluster: Cluster, call: UpCall, file?: ClusterImport): Promise<string[]> {
  const { root } = cluster;
  const { values, terminal } = call;
  // A mistake in the command line is reported first, whatever the directory contains.
  const typed = specOfFlags(values);
  checkModes(
    typed,
    modesOf(typed).filter((mode) => mode !== 'oneProcess'),
  );
  checkDataPath(root, values.data);
  const isRetry = creationStateOf(readRecord(root)) === 'filling';
  const found = await vacate(root, file && wayOf(call), terminal).catch(explainingDenial(root));
  file?.checkContents(root, found, isRetry);
  await checkVacant(cluster, values.ephemeral);
  return found;
}

/** The options with what the data directory has decided. Throws where they contradict it. */
async function fittedTo(cluster: Cluster, call: UpCall, file?: ClusterImport): ReturnType<typeof askedOptions> {
  const { root, name } = cluster;
  const { values, terminal } = call;
  const remembered = rememberedFlags(root);
  const isServer = hasOtherServers(root);
  const { options: asked, flags } = await askedOptions(
    call,
    remembered ?? {},
    name !== undefined,
    file?.spec,
    isServer,
  );
  checkFixedOptions(root, asked);
  for (const warning of [nodeCountWarning(root, asked.nodes), brokerChangeWarning(lastOptions(cluster), asked)])
    if (warning) terminal.warn(warning);
  const options = withStoredRelease(asked, root);
  if (!options.runtimeConfig || values['runtime-config'] || values.config !== undefined) return { options, flags };
  // The cluster may have been upgraded since the option was given.
  return { options: (await import('@orrery/cluster/runtime-config')).withoutAbsentApis(options), flags };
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
      const images = await import('../../nodes/images/prepare-images.ts');
      await images.ensureExampleImages(cluster);
      await images.warnOfRuntimeOptions(root, terminal);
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
