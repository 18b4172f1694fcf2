import type { Pod } from '@orrery/api/objects';
import { type ResumedSandbox, resumeKey, statefulPodsKey } from '@orrery/api/simulation';
import type { LocalPodAccess } from '@orrery/service';
import { hasMappedImage, isTerminalPhase } from '../pod-lifecycle/pod-shape.ts';
import { reportedRuns, runsAsReported } from '../pod-lifecycle/reported-runs.ts';
import type { NodeContext } from '../pod-workers/node-context.ts';
import { sandboxConfig } from '../pod-workers/sandbox-config.ts';
import { podLogFolder } from '../volumes/pod-folders.ts';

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
  const stateful = await statefulPods(context);
  for (const uid of (await runtime.podsByUid()).keys()) {
    if (hasWorker(uid)) continue;
    const [pod, present] = [missing.get(uid), await runtime.read(uid)];
    // A script or a real process remembers what the restore has undone.
    const remembers = stateful.has(uid) || present.containers.some(({ id }) => localPods?.processOf(id));
    if (pod && (isTerminalPhase(pod.status.phase) || (!remembers && runsAsReported(pod, present)))) missing.delete(uid);
    else for (const { id } of present.sandboxes) await cri.removePodSandbox({ podSandboxId: id });
    runtime.forget(uid);
  }
  const resumed = new Set<string>();
  // Those on the host's network last: they get new addresses.
  for (const [uid, pod] of [...missing].sort(
    ([, a], [, b]) => Number(!!a.spec.hostNetwork) - Number(!!b.spec.hostNetwork),
  )) {
    if (isTerminalPhase(pod.status.phase)) continue;
    // The volumes of a local binary keep their data.
    if (!localPods || !hasMappedImage(pod, localPods)) await removeWrittenFiles(context, pod);
    if (await resumeSandbox(context, pod)) resumed.add(uid);
  }
  return resumed;
}

/** False for a pod whose status reports no sandbox. */
export async function resumeSandbox(context: NodeContext, pod: Pod): Promise<boolean> {
  const { podIPs = [] } = pod.status;
  if (podIPs.length === 0 && reportedRuns(pod).length === 0) return false;
  const config = sandboxConfig(pod, 0, context.sandbox);
  const sandbox: ResumedSandbox = { ips: podIPs.map(({ ip }) => ip) };
  // The status of a pod on the host's network has the node's address, and not its sandbox's.
  const keepsAddress = !pod.spec.hostNetwork && podIPs.length > 0;
  if (keepsAddress) config.annotations[resumeKey] = JSON.stringify(sandbox);
  await context.volumeDriver.makeFolder(config.logDirectory);
  await context.cri.runPodSandbox({ config, runtimeHandler: '' });
  return true;
}

/** Empties the pod's logs and emptyDirs, which its replayed scripts fill again. */
export async function removeWrittenFiles(
  { volumeDriver, folders, podLogs }: NodeContext,
  { metadata, spec }: Pod,
): Promise<void> {
  const { namespace = '', name, uid } = metadata;
  await podLogs.remove(podLogFolder(namespace, name, uid));
  for (const volume of spec.volumes?.filter(({ emptyDir }) => emptyDir) ?? []) {
    const folder = folders.volume(uid, 'empty-dir', volume.name);
    for (const file of await volumeDriver.list(folder)) await volumeDriver.remove(`${folder}/${file}`);
  }
}

export async function statefulPods({ cri }: NodeContext): Promise<Set<string>> {
  return new Set((await cri.status({ verbose: true })).info[statefulPodsKey]?.split(','));
}
