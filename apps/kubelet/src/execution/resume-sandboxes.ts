import type { Pod } from '@orrery/api/objects';
import { type ResumedSandbox, resumeKey } from '@orrery/api/simulation';
import type { LocalPodAccess } from '@orrery/service';
import { isTerminalPhase } from '../pod-lifecycle/pod-shape.ts';
import { reportedRuns, runsAsReported } from '../pod-lifecycle/reported-runs.ts';
import type { NodeContext } from '../pod-workers/node-context.ts';
import { sandboxConfig } from '../pod-workers/sandbox-config.ts';

/**
 * After a restore, gives a simulated runtime the sandboxes that the pods' statuses report, and no others. All of them exist before any worker starts, so
 * no new pod gets one of their addresses. Returns the uids of the pods whose workers have yet to resume their containers. Leaves alone the
 * pods that already have a worker.
 */
export async function resumeSandboxes(
  context: NodeContext,
  pods: readonly Pod[],
  hasWorker: (uid: string) => boolean,
  localPods: LocalPodAccess | undefined,
): Promise<Set<string>> {
  const { cri, runtime } = context;
  const missing = new Map(pods.filter((pod) => !hasWorker(pod.metadata.uid)).map((pod) => [pod.metadata.uid, pod]));
  for (const uid of (await runtime.podsByUid()).keys()) {
    if (hasWorker(uid)) continue;
    const [pod, present] = [missing.get(uid), await runtime.read(uid)];
    // A real process remembers what the restore has undone.
    const isLocal = present.containers.some(({ id }) => localPods?.processOf(id));
    if (pod && (isTerminalPhase(pod.status.phase) || (!isLocal && runsAsReported(pod, present)))) missing.delete(uid);
    else for (const { id } of present.sandboxes) await cri.removePodSandbox({ podSandboxId: id });
    runtime.forget(uid);
  }
  const resumed = new Set<string>();
  // Those on the host's network last: they get new addresses.
  for (const [uid, pod] of [...missing].sort(
    ([, a], [, b]) => Number(!!a.spec.hostNetwork) - Number(!!b.spec.hostNetwork),
  )) {
    const { phase, podIPs = [] } = pod.status;
    if (isTerminalPhase(phase) || (podIPs.length === 0 && reportedRuns(pod).length === 0)) continue;
    const config = sandboxConfig(pod, 0, context.sandbox);
    const sandbox: ResumedSandbox = { ips: podIPs.map(({ ip }) => ip) };
    // The status of a pod on the host's network has the node's address, and not its sandbox's.
    const keepsAddress = !pod.spec.hostNetwork && podIPs.length > 0;
    if (keepsAddress) config.annotations[resumeKey] = JSON.stringify(sandbox);
    await context.volumeDriver.makeFolder(config.logDirectory);
    await cri.runPodSandbox({ config, runtimeHandler: '' });
    resumed.add(uid);
  }
  return resumed;
}
