import { type FlagValues, UsageError } from '@orrery/cluster/basics';
import { oneOf, timeoutOf } from '../../command-line/option-values.ts';
import { creationStateOf } from '../../data-directory/cluster-record.ts';
import { type Cluster, newTemporaryCluster } from '../../data-directory/known-clusters.driver.ts';
import { readRecord } from '../../data-directory/record-file.driver.ts';
import { wrongDriver } from '../../data-directory/stored-spec.driver.ts';
import { type Creation, createCluster } from '../../drivers/create-cluster.driver.ts';
import type { UpCall } from '../../options/up-flags.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { announce, mergeKubeconfig, type Started } from './announce.driver.ts';
import { withForeground } from './stay-with-cluster.driver.ts';
import { directoryOf, ownerOf, upCall, wayOf } from './up-choices.ts';

/** What a driver does once its checks have passed. */
export type UpPlan = (
  cluster: Cluster,
  start: {
    readonly owner: number | undefined;
    readonly timeoutMs: number;
    create(steps: Omit<Creation, 'way'>): Promise<number | undefined>;
  },
) => Promise<Pick<Started, 'pid' | 'dashboard' | 'run' | 'snapshot' | 'container'>>;

/** `orrery up` with the driver that the flag, the data directory or else the environment chooses. Throws `UsageError`. */
export async function up(call: UpCall): Promise<void> {
  const { values } = call;
  if (values.foreground && values.detach) throw new UsageError('--foreground and --detach exclude each other');
  if (values.reattach && values.ephemeral) throw new UsageError('--reattach and --ephemeral exclude each other');
  const chosen = directoryOf(call);
  const record = chosen ? readRecord(chosen.root) : {};
  const { docker, resolved } = record;
  const hasDriver = (docker ?? resolved) !== undefined && creationStateOf(record) !== 'filling';
  const { ORRERY_DRIVER: preferred, ORRERY_DRIVER_IMAGE: preferredImage } = hasDriver ? {} : process.env;
  const driver = values.driver ?? (preferred || (docker ? 'docker' : 'native'));
  if (oneOf('driver', driver, ['native', 'docker']) === 'docker') {
    if (values.reattach) throw new UsageError('--driver docker cannot have --reattach');
    const image = values['driver-image'] ?? (preferredImage || undefined);
    const { planOnDocker } = await import('./docker-up.driver.ts');
    return bringUp({ ...call, values: { ...values, 'driver-image': image } }, planOnDocker, values.foreground);
  }
  if (chosen && docker) throw wrongDriver(chosen.root, 'in');
  if (values['driver-image'] !== undefined) throw new UsageError('--driver-image needs --driver docker');
  const { planNative } = await import('./native-up.driver.ts');
  // An ephemeral cluster is in the foreground anyway.
  await (chosen && !values.ephemeral
    ? withForeground(call, chosen.root, (own) => bringUp(own, planNative))
    : bringUp(call, planNative));
}

/** `orrery up` with these flags, for another command, which prints a result of its own. */
export function upAsStep(flags: FlagValues, terminal: Terminal): Promise<void> {
  return up(upCall(flags, { ...terminal, result: () => undefined }));
}

/** Starts a cluster in the background, waits until its nodes are ready, and says what to try. */
async function bringUp(
  call: UpCall,
  planOf: (call: UpCall, chosen?: Cluster) => Promise<UpPlan | undefined>,
  stays = false,
): Promise<void> {
  const { values, terminal } = call;
  const { ephemeral, detach, 'kubeconfig-merge': merges } = values;
  const [chosen, owner, timeoutMs] = [directoryOf(call), ownerOf(values), timeoutOf(values)];
  if (merges) (await import('../../host/kubeconfig/user-kubeconfig.driver.ts')).checkUserKubeconfig();
  const plan = await planOf(call, chosen);
  if (!plan) return;
  const begun = performance.now();
  const cluster = chosen ?? newTemporaryCluster();
  const create = (steps: Omit<Creation, 'way'>) =>
    createCluster(cluster, { way: wayOf(call), ephemeral, timeoutMs, ...steps }, terminal);
  const started = await plan(cluster, { owner, timeoutMs, create });
  if (values.reset) await (await import('./reset-own-config.driver.ts')).resetOwnConfig(cluster.root, values.reset);
  const tookMs = Math.round(performance.now() - begun);
  const context = merges ? await mergeKubeconfig(cluster, terminal) : undefined;
  const ending = await announce(
    { ...started, cluster, tookMs, owner, context },
    stays || (ephemeral && !detach),
    terminal,
  );
  if (ending === 'signal') await (await import('../down/down-command.driver.ts')).down(cluster.root, false, terminal);
}
