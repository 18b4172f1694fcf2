import type { FlagValues } from '@orrery/cluster/basics';
import { type ClusterSpec, processFacts, UsageError } from '@orrery/cluster/basics';
import { keepsEarlier } from '@orrery/runtime';
import type { Call, Values } from '../../command-line/command.ts';
import { commonFlags } from '../../command-line/command.ts';
import { defaultValues } from '../../command-line/command-line.ts';
import type { Cluster } from '../../data-directory/known-clusters.driver.ts';
import { livingOwner } from '../../data-directory/owner.driver.ts';
import { lastOptions } from '../../data-directory/record-file.driver.ts';
import { freeApiPort, withoutFixedPorts } from '../../host/api-port.driver.ts';
import { optionThatNeedsNats } from '../../options/mode-choice.ts';
import { upFlags } from '../../options/up-flags.ts';
import { optionsOfSpec, type UpOptions } from '../../options/up-options.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { callerOf } from './caller.ts';

type UpValues = Values<typeof upFlags>;

/** Named and ephemeral clusters run beside others, so their defaults share no port; ephemeral ones need nothing but Node. */
export function optionsOf(spec: ClusterSpec, ephemeral: boolean, isNamed: boolean): UpOptions {
  const options = optionsOfSpec({ ...spec, port: spec.port ?? (ephemeral || isNamed ? 0 : undefined) });
  const isSmall = ephemeral && options.containers !== 'runc' && !optionThatNeedsNats(options);
  return isSmall && options.bus === 'auto' ? { ...options, bus: 'memory' } : options;
}

/** Resolves `--port 0`, which also gives up the fixed ports of metrics and the dashboard. */
export async function withPort(options: UpOptions, cluster: Cluster): Promise<UpOptions> {
  if (options.port !== 0) return options;
  const dashboard = keepsEarlier('fixedDashboardPort') && { dashboardPort: undefined };
  return { ...withoutFixedPorts, ...dashboard, ...options, port: await freeApiPort(lastOptions(cluster)?.port) };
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
export function wayOf({ values }: Call<typeof upFlags>): string {
  return values.from === undefined ? 'up' : 'up --from FILE';
}

/** `orrery up` with these flags, as a step of another command. */
export function upCall(given: FlagValues, terminal: Terminal): Call<typeof upFlags> {
  return { values: { ...defaultValues({ ...commonFlags, ...upFlags }), ...given }, given, operands: [], terminal };
}
