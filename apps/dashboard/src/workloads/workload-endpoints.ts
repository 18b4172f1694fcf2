import {
  apiOf,
  call,
  type FeedContext,
  feed,
  flag,
  listOf,
  objectRef,
  optional,
  RequestError,
  text,
} from '../endpoint/index.ts';
import { runExec } from './exec-session.driver.ts';
import { MergedLogs } from './merged-logs.ts';
import type { LogBatch, ShellMessage } from './protocol.ts';
import { sampleUsage } from './usage.ts';
import { checkedRef, shellTargets } from './workload-pods.ts';

const shellQuery = { namespace: text, pod: text, container: text, command: listOf(text) };

/** All with the user's credentials. */
export const workloadEndpoints = {
  'workloads.logs': feed(
    { ...objectRef, previous: flag, older: optional(flag) },
    ({ previous, older, ...ref }, context: FeedContext<LogBatch>) => {
      const { client, raw } = viaKubelets(context);
      const { signal, host, send } = context;
      const parts = { api: client, transport: raw, timers: host.timers, signal, send };
      return new MergedLogs(parts, { ...checkedRef(ref), previous, older }).run();
    },
  ),

  'workloads.containers': call(objectRef, async (ref, context) => shellTargets(apiOf(context).raw, checkedRef(ref))),

  'workloads.shell': feed(shellQuery, (query, context: FeedContext<ShellMessage>) =>
    runExec(viaKubelets(context).access, query, context),
  ),

  'workloads.usage': call(objectRef, async (ref, context) => sampleUsage(viaKubelets(context).raw, checkedRef(ref))),
};

function viaKubelets(context: Parameters<typeof apiOf>[0]) {
  const { access, ...api } = apiOf(context);
  if (access) return { ...api, access };
  throw new RequestError(
    'unsupported',
    'The kubelets of this test cluster have no ports. Start it with { https: true }.',
  );
}
