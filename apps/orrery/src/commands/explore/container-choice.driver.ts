import { accessSync, constants } from 'node:fs';
import { tmpdir } from 'node:os';
import { UsageError } from '@orrery/cluster/basics';
import type { Scenario } from '@orrery/explore';
import { errorMessage } from '@orrery/runtime';
import type { Values } from '../../command-line/command.ts';
import { oneOf } from '../../command-line/option-values.ts';
import { hostChecks, problemAndFix } from '../../host/host-checks.ts';
import { hostFacts } from '../../host/host-facts.driver.ts';
import type { HostFacts, RootlessFacts } from '../../host/host-facts.ts';
import { ownCommand } from '../../host/own-package.ts';
import { inPlaceOfRoot, rootlessChecks } from '../../host/rootless-checks.ts';
import { rootlessFacts } from '../../host/rootless-facts.driver.ts';
import type { localBinaryFlags } from '../../options/local-binary-flags.ts';
import { type containerFlags, imageFlagNames } from './explore-flags.ts';

/** Root maps its own IDs. */
const checksOfUsers = ['subordinate-ids', 'newuidmap'];
const onOverlay = 'the temporary directory is on overlayfs, which cannot hold container layers: set TMPDIR to a volume';
type Choice = Values<typeof containerFlags & typeof localBinaryFlags>;

/** Throws `UsageError`, also for a host that cannot run real containers, and the error of a file that cannot be read. */
export async function containersOf(values: Choice): Promise<Scenario['containers']> {
  // `auto` is a value of `orrery up`, whose flags scripts pass on.
  const chosen = values.containers === 'auto' ? undefined : values.containers;
  if (oneOf('containers', chosen ?? 'simulated', ['simulated', 'runc']) === 'simulated') {
    const idle = imageFlagNames.find((flag) => values[flag] !== undefined);
    if (idle) throw new UsageError(`--${idle} needs --containers runc`);
    return undefined;
  }
  if (values['run-mode'] !== undefined)
    throw new UsageError('--run-mode is for simulated nodes, so it cannot be combined with --containers runc');
  await checkFiles(values);
  const obstacles = containerObstacles(hostFacts(tmpdir()), rootlessFacts());
  if (obstacles.length > 0)
    throw new UsageError(['this host cannot explore with --containers runc:', ...obstacles].join('\n  '));
  return 'runc';
}

/** The arguments with which Node starts a trial worker. */
export function workerProgramOf(values: Choice, scenario: Scenario): string[] {
  if (!scenario.containers) return [ownCommand, 'explore-worker'];
  const flags = imageFlagNames.flatMap((flag) => [values[flag] ?? []].flat().map((file) => `--${flag}=${file}`));
  return [ownCommand, 'explore-runc-worker', ...flags, `${scenario.nodes}`];
}

async function checkFiles({ 'image-archive': archives = [], 'runtime-config': config }: Choice): Promise<void> {
  for (const file of archives) {
    accessSync(file, constants.R_OK);
    if (!/\.(tar|tar\.gz|tgz|tar\.zst)$/.test(file))
      throw new UsageError(`--image-archive takes a .tar, .tar.gz, .tgz or .tar.zst file, not ${file}`);
  }
  if (config === undefined) return;
  const { readNodeOptions } = await import('@orrery/container-runtime');
  await readNodeOptions(config).catch((cause: unknown) => {
    throw new UsageError(errorMessage(cause), { cause });
  });
}

/** What keeps trial workers from running real containers, each with its fix. They have the namespaces of a rootless cluster, also for root. */
function containerObstacles(facts: HostFacts, user: RootlessFacts): string[] {
  const rootless = facts.isRoot ? { ...user, restrictedBinary: undefined } : user;
  const ofNamespaces = facts.platform === 'linux' ? rootlessChecks({ ...facts, rootless }) : [];
  return inPlaceOfRoot(hostChecks(facts), ofNamespaces)
    .filter(({ ok, name, neededFor }) => !ok && (neededFor === 'containers' || name === 'static-busybox'))
    .filter(({ name }) => !(facts.isRoot && checksOfUsers.includes(name)))
    .map((check) => (check.name === 'data-folder' ? onOverlay : problemAndFix(check)));
}
