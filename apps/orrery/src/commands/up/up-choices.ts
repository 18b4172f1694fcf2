import {
  type ClusterSpec,
  checkModes,
  type FlagValues,
  listed,
  processFacts,
  UsageError,
} from '@orrery/cluster/basics';
import { containerApiPort } from '../../channels/container-link/container-layout.ts';
import { isInDriverContainer } from '../../channels/container-link/relay-client.driver.ts';
import { commonFlags } from '../../command-line/command.ts';
import { defaultValues } from '../../command-line/command-line.ts';
import type { Way } from '../../data-directory/cluster-record.ts';
import { type Cluster, chosenCluster } from '../../data-directory/known-clusters.driver.ts';
import { livingOwner } from '../../data-directory/owner.driver.ts';
import { lastOptions } from '../../data-directory/record-file.driver.ts';
import { freeApiPort, withoutFixedPorts } from '../../host/api-port.driver.ts';
import { optionThatNeedsNats } from '../../options/mode-choice.ts';
import { type UpCall, type UpValues, upFlags } from '../../options/up-flags.ts';
import { optionsOfSpec, type UpOptions } from '../../options/up-options.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { callerOf } from './caller.ts';

/** Named and ephemeral clusters run beside others, so their defaults share no port; ephemeral ones need nothing but Node. */
export function optionsOf(spec: ClusterSpec, ephemeral: boolean, isNamed: boolean): UpOptions {
  const options = optionsOfSpec({ ...spec, port: spec.port ?? (ephemeral || isNamed ? 0 : undefined) });
  const isSmall = ephemeral && options.containers !== 'runc' && !optionThatNeedsNats(options);
  return isSmall && options.bus === 'auto' ? { ...options, bus: 'memory' } : options;
}

/** Resolves `--port 0`, which also gives up the fixed ports of metrics and the dashboard. */
export async function withPort(options: UpOptions, cluster: Cluster): Promise<UpOptions> {
  if (options.port !== 0) return options;
  return { ...withoutFixedPorts, ...options, port: await freeApiPort(lastOptions(cluster)?.port) };
}

/** The process with which the cluster ends, if any. Throws `UsageError`. */
export function ownerOf({ owner, ephemeral, detach }: UpValues): number | undefined {
  if (owner !== undefined) return livingOwner(owner);
  if (!ephemeral) return undefined;
  // The parent is usually the cmd.exe of npm's shim, which exits with this command.
  if (detach && process.platform === 'win32') throw new UsageError('on Windows, --detach needs --owner PID');
  return detach ? callerOf(process.ppid, processFacts) : process.pid;
}

/** For `createCluster`. */
export function wayOf({ values }: UpCall): Way {
  return values.from === undefined ? 'up' : 'up --from FILE';
}

/** `orrery up` with these flags, as a step of another command. */
export function upCall(given: FlagValues, terminal: Terminal): UpCall {
  return {
    values: { ...defaultValues({ ...commonFlags, ...upFlags }), driver: 'native', ...given },
    given,
    operands: [],
    terminal,
  };
}

/**
 * In the container of `--driver docker`, the API has its usual port, and hostPaths are in the volume: the container's own files do not outlast it. Throws
 * `SpecError` for what a remembered flag or a snapshot file asks for in vain.
 */
export function fittedToDriver<T extends UpOptions>(options: T): T {
  if (!isInDriverContainer()) return options;
  checkModes(options, ['docker']);
  return { ...options, port: containerApiPort, ...(options.containers === 'runc' && { hostPaths: 'node' }) };
}

/** The directory that the command line chooses; `undefined` for a new temporary one. */
export function directoryOf({ values, operands: [name] }: UpCall): Cluster | undefined {
  return values.ephemeral && (name ?? values.name ?? values.data) === undefined
    ? undefined
    : chosenCluster(values, name);
}

/** Whether `--reset` drops a remembered flag. */
export function isReset({ reset = [] }: UpValues, flag: string): boolean {
  return reset.flatMap(listed).some((name) => name === flag || name === 'all');
}
