import { UsageError } from '@orrery/cluster/basics';
import type { Call, Command } from './command.ts';

/** They say how to wait or to connect, and change no result. */
const harmless = ['timeout', 'force', 'bus', 'port', 'dashboard-port', 'detach', 'ephemeral', 'owner'];
/** Their result is the same whatever is selected. */
const indifferent = /^(up|version|doctor|settle|time \w+)$/;
/** They set up a cluster or an API server of their own, which a flag of `up` would have changed. */
const creating = /^(check|envtest|explore|kind|fork|import|deployment \w+)$/;

/**
 * Throws `UsageError` for a flag of another command that would have changed this one's result. Scripts pass one set of flags to `up` and to the
 * commands for that cluster, so those are only warned about.
 */
export function refuseForeignFlags(
  command: Command,
  foreign: readonly string[],
  { operands, afterDashes }: Pick<Call, 'operands' | 'afterDashes'>,
  up: Command | undefined,
): void {
  const { name } = command;
  if (command.internal || indifferent.test(name)) return;
  const clientAt = command.operands?.findIndex((operand) => /^\[?COMMAND/.test(operand)) ?? -1;
  const client = afterDashes ? undefined : operands[clientAt];
  const isTolerated = (flag: string) => harmless.includes(flag) || (flag in (up?.flags ?? {}) && !creating.test(name));
  const refused = foreign.find((flag) => client !== undefined || !isTolerated(flag));
  if (refused === undefined) return;
  const advice = client ? `to pass it on, put -- before ${client}` : `orrery ${name} --help lists the options`;
  throw new UsageError(`orrery ${name} has no --${refused}; ${advice}`);
}
