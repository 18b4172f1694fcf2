import { existsSync, writeFileSync } from 'node:fs';
import { terminateSelf } from '@orrery/cluster/basics';
import { byHandVariable, readyLine } from '../../channels/container-link/container-layout.ts';
import { LinkServer } from '../../channels/container-link/link-server.driver.ts';
import { isInDriverContainer } from '../../channels/container-link/relay-client.driver.ts';
import type { Call } from '../../command-line/command.ts';
import { type timeoutFlag, timeoutOf } from '../../command-line/option-values.ts';
import { chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { lastOptions } from '../../data-directory/record-file.driver.ts';
import { awaitPods } from '../../nodes/volume-data/await-pods.ts';
import type { UpCall } from '../../options/up-flags.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { launchCopy } from '../control/start-copy.driver.ts';

/** In the container's own file system, which outlasts `docker restart`. The driver makes a new container for each `orrery up`. */
const startedFile = '/etc/orrery-started';

/**
 * The image's entrypoint. It starts or resumes the cluster with the flags of `orrery up`, prints the ready line, and stays until SIGTERM. Under the
 * driver, the first start is a command of the host.
 */
export async function runContainer(call: UpCall): Promise<void> {
  const terminal = quiet(call.terminal);
  const { ephemeral } = call.values;
  const link = isInDriverContainer() ? new LinkServer(() => ephemeral && terminateSelf()) : undefined;
  const isRestart = existsSync(startedFile);
  // Its data went when it stopped.
  if (link && isRestart && ephemeral) return;
  if (!link) process.env[byHandVariable] = '1';
  await link?.start();
  const start = async (): Promise<void> => {
    if (link && !isRestart) await link.started;
    else await (await import('../up/up-command.driver.ts')).up({ ...startOf(call, isRestart, !link), terminal });
    writeFileSync(startedFile, '');
    terminal.print(readyLine);
  };
  const { stayWithCluster } = await import('../up/stay-with-cluster.driver.ts');
  await stayWithCluster(chosenCluster(call.values).root, start, terminal);
  // The link's sockets would keep the process.
  process.exit(0);
}

/** Whoever runs the image by hand wants real containers and the instruments, unless a flag or a file says otherwise. */
function startOf(call: UpCall, isRestart: boolean, isByHand: boolean): UpCall {
  const { values, given } = call;
  const hasFile = (values.config ?? values.from) !== undefined;
  const defaults = isByHand && !hasFile ? { containers: 'runc', 'control-api': 'on' } : {};
  const own = { foreground: false, ...(isRestart && { from: undefined }) };
  return { ...call, values: { ...values, ...defaults, ...given, ...own }, given: { ...defaults, ...given } };
}

/** Standard output has the ready line alone. */
function quiet(terminal: Terminal): Terminal {
  return { ...terminal, result: () => undefined, note: terminal.warn };
}

/** The second half of `orrery fork` under the Docker driver: the original's container has written the data directory. */
export async function startFork({ values, terminal }: Call<ReturnType<typeof timeoutFlag>>): Promise<void> {
  const target = chosenCluster(values);
  await launchCopy(target, undefined, { timeoutMs: timeoutOf(values) }, terminal);
  if (lastOptions(target)?.containers === 'runc') await awaitPods(target, terminal);
}
