import { UsageError } from '@orrery/cluster/basics';
import { parseStartTime } from '@orrery/runtime';
import { oneOf } from '../command-line/option-values.ts';

export interface ControlOptions {
  readonly controlApi?: boolean;
  readonly startTime?: string;
}

/** Throws `UsageError`. */
export function controlOptions(values: {
  readonly 'control-api'?: string;
  readonly 'start-time'?: string;
}): ControlOptions {
  const { 'control-api': api, 'start-time': startTime } = values;
  if (startTime !== undefined && parseStartTime(startTime) === undefined)
    throw new UsageError(`--start-time must be a time such as 2030-01-01T00:00:00Z, not "${startTime}"`);
  return {
    ...(api !== undefined && { controlApi: oneOf('control-api', api, ['on', 'off']) === 'on' }),
    ...(startTime !== undefined && { startTime }),
  };
}

export function controlArguments({ controlApi, startTime }: ControlOptions): string[] {
  return [
    ...(controlApi === undefined ? [] : ['--control-api', controlApi ? 'on' : 'off']),
    ...(startTime === undefined ? [] : ['--start-time', startTime]),
  ];
}

/** Why the cluster's clock is the host's; `undefined` where it can be adjusted. */
export function fixedClockReason(
  options: ControlOptions & {
    readonly containers: string;
    readonly processes: boolean;
    readonly runtimeSocket?: string;
    readonly nodeIps?: readonly string[];
  },
): string | undefined {
  if (options.runtimeSocket || options.nodeIps) return 'an external runtime and other hosts use their own clock';
  if (options.containers === 'runc' && !options.controlApi)
    return "real containers use the host's clock by default; start it with --control-api on";
  if (options.processes) return 'its services are separate processes; start it without --processes and --topology ha';
  return options.controlApi === false ? 'it runs with --control-api off' : undefined;
}
