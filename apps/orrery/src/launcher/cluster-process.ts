import { specOfFlags, UsageError } from '@orrery/cluster/basics';
import { HelperProcesses, rootlessHost } from '@orrery/runtime';
import type { Call } from '../command-line/command.ts';
import { chosenCluster } from '../data-directory/known-clusters.driver.ts';
import { endWithOwner, ownerId } from '../data-directory/owner.driver.ts';
import type { nodeFlags } from '../options/join-flags.ts';
import type { runFlags } from '../options/up-flags.ts';
import { upOptions } from '../options/up-options.ts';

/** The umask reaches containers through their root, /etc/hosts, volumes and `exec`. Private files have modes of their own. */
export const containerUmask = 0o022;

/** Makes this process that of a cluster, whose choices `up` has resolved. */
export async function run({ values }: Call<typeof runFlags>): Promise<void> {
  const { root } = chosenCluster(values);
  const { containers, ...options } = upOptions(values);
  if (containers === 'auto') throw new UsageError('orrery run needs --containers runc or simulated');
  if (options.port === 0) throw new UsageError('orrery run needs a --port other than 0');
  const rootless = rootlessHost() !== undefined;
  if (values.owner !== undefined && !rootless) endWithOwner(ownerId(values.owner), root);
  if (containers === 'runc') process.umask(containerUmask);
  if (containers === 'runc' && process.getuid?.() !== 0)
    return (await import('./supervise-rootless.driver.ts')).superviseRootless(root, values['take-over']);
  // Before all else is loaded: this process is forked once, while it is small.
  const helper = containers === 'runc' && !options.processes ? new HelperProcesses() : undefined;
  const { runCluster } = await import('./run-cluster.driver.ts');
  const bus = options.bus === 'memory' ? 'memory' : 'nats';
  const flags = values.remember && JSON.parse(values.remember);
  await runCluster(
    root,
    { ...options, ...(rootless && { rootless }), bus, containers, flags, takesOver: values['take-over'] },
    helper,
  );
}

/** Makes this process that of a joined machine. */
export async function runJoined({ values }: Call<typeof nodeFlags>): Promise<void> {
  process.umask(containerUmask);
  const helper = values.processes ? undefined : new HelperProcesses();
  await (await import('./run-node.ts')).runNode(chosenCluster(values).root, specOfFlags(values), helper);
}
