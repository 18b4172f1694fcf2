import type { IpFamily } from '@orrery/packet-filter';
import type { Logger } from '@orrery/runtime';
import type { ActiveConfig } from '../kube-proxy-config.ts';
import { removeOtherRules } from '../modes/remove-rules.ts';
import type { NodePrograms } from '../node-programs/node-programs.ts';

/** Upstream's. With the kernel's minute, a half-closed connection would lose its translation while the server still works on the answer. */
const trackingSeconds = { close_wait: 3600, established: 86_400 };

/** What is done once, after the first rules stand, so that a change of mode leaves no gap. Services work without it: a failure is only logged. */
export async function settleIn(
  config: ActiveConfig,
  families: readonly IpFamily[],
  programs: NodePrograms,
  logger: Logger,
): Promise<void> {
  await removeOtherRules(programs, { mode: config.mode, families }).catch((error) =>
    logger.warn('rules of another proxy mode not removed', { error }),
  );
  if (!config.tunesConntrack) return;
  for (const [state, seconds] of Object.entries(trackingSeconds))
    await programs
      .setParameter(`netfilter/nf_conntrack_tcp_timeout_${state}`, seconds)
      .catch((error) => logger.warn('timeout of connection tracking not set', { error }));
}
