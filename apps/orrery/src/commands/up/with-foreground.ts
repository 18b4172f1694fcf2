import type { Call } from '../../command-line/command.ts';
import type { timeoutFlag } from '../../command-line/timeout-flag.ts';
import type { foregroundFlag } from '../../options/up-flags.ts';

/** A host that boots first waits for the others. */
const longestTimeout = '24h';

/** Runs a command that starts a launcher in `root`, as its `--foreground` asks. */
export async function withForeground<C extends Call<typeof foregroundFlag & ReturnType<typeof timeoutFlag>>>(
  call: C,
  root: string,
  start: (call: C) => Promise<void>,
): Promise<void> {
  if (!call.values.foreground) return start(call);
  const patient = { ...call, values: { ...call.values, timeout: call.given?.timeout ?? longestTimeout } };
  await (await import('./stay-with-cluster.driver.ts')).stayWithCluster(root, () => start(patient), call.terminal);
}
