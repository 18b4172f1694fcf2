import { flagWords, UsageError } from '@orrery/cluster/basics';
import { isRunning } from '../../channels/admin/admin-socket.driver.ts';
import type { Cluster } from '../../data-directory/known-clusters.driver.ts';
import { lastOptions, readRecord } from '../../data-directory/record-file.driver.ts';
import { type RunChoice, readRunChoice } from '../../data-directory/run-choice-file.driver.ts';
import { rememberedFlags } from '../../data-directory/stored-spec.driver.ts';
import { runObstacle } from '../../options/pod-api.ts';
import { flagsToRemember } from '../../options/remembered-flags.ts';
import type { UpCall, UpValues } from '../../options/up-flags.ts';
import type { UpOptions } from '../../options/up-options.ts';
import { mappingLines, requestMappings } from '../image/mapping-client.ts';
import { isReset } from './up-choices.ts';

/** Throws `UsageError`. */
export async function givenRunChoice(values: UpValues): Promise<RunChoice> {
  if ((values.run ?? values['run-env'] ?? values['run-mode']) === undefined) return { mappings: [] };
  return (await import('../image/run-choice.driver.ts')).runnableChoiceOf(values);
}

/** Adds what the data directory remembers and `--reset` does not drop. */
export function withRememberedChoice(given: RunChoice, root: string, values: UpValues): RunChoice {
  const { mode, mappings } = readRunChoice(root);
  const kept = (isReset(values, 'run') ? [] : mappings)
    .filter(({ image }) => !given.mappings.some((mapping) => mapping.image === image))
    .map((mapping) => (isReset(values, 'run-env') ? { ...mapping, env: {} } : mapping));
  return {
    mode: given.mode ?? (isReset(values, 'run-mode') ? undefined : mode),
    mappings: [...kept, ...given.mappings],
  };
}

/** With a mapping the nodes are simulated, also for root, unless real containers are asked for. Throws `UsageError`. */
export function fittedToMappings(options: UpOptions, { mappings }: RunChoice, { run }: UpValues): UpOptions {
  if (mappings.length === 0) return options;
  const obstacle = runObstacle(options);
  if (obstacle) throw new UsageError(run ? obstacle : `${obstacle}, or drop its image mappings with --reset run`);
  return options.containers === 'runc' ? options : { ...options, containers: 'simulated' };
}

/** `up --run` on a running cluster. False if the cluster does not run, or if the command line asks for more than mappings. */
export async function mapIfRunning(cluster: Cluster, map: RunChoice, call: UpCall): Promise<boolean> {
  const { name, root, kubeconfig, adminSocket } = cluster;
  if (map.mappings.length === 0 || !(await isRunning(adminSocket)) || needsStart(cluster, call)) return false;
  const report = await requestMappings(adminSocket, { map });
  call.terminal.result({ name, kubeconfig, data: root, run: report }, ...mappingLines(report));
  return true;
}

/** Flags that the cluster already has need none, so the command that started it can be repeated. */
export function needsStart(cluster: Cluster, { values, given = {} }: UpCall): boolean {
  const { ephemeral, reset, owner, 'kubernetes-version': version } = values;
  if (ephemeral || reset || owner || values.from || values['start-time']) return true;
  if (values['kubeconfig-merge'] && !readRecord(cluster.root).lifetime?.merged) return true;
  if (version !== undefined && version !== lastOptions(cluster)?.kubernetesVersion) return true;
  const current = flagWords(rememberedFlags(cluster.root) ?? {});
  return flagWords(flagsToRemember(given, process.cwd())).some((word) => !current.includes(word));
}
