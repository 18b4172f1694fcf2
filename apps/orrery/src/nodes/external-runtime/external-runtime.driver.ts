import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type ClusterLayout, nodeNames } from '@orrery/cluster/basics';
import { type Cri, CriError, UnixSocketCriEndpoint } from '@orrery/cri';
import { podLogFolder } from '@orrery/kubelet';
import type { PodSandbox } from '@orrery/proto/cri';
import { forEachBounded } from '@orrery/runtime';
import { CommandError } from '../../terminal/terminal.ts';

const responseTimeoutMs = 10_000;
const removalsMax = 8;

/** Connects for the time of `work`, which also gets the runtime's name. Throws `CommandError`. */
export async function withRuntime<T>(socket: string, work: (cri: Cri, name: string) => Promise<T>): Promise<T> {
  const cri = await new UnixSocketCriEndpoint(socket).connect();
  const timeout = Promise.withResolvers<never>();
  const silence = new CriError('deadlineExceeded', `no response within ${responseTimeoutMs / 1000} s`);
  const timer = setTimeout(() => timeout.reject(silence), responseTimeoutMs);
  try {
    const { runtimeName } = await Promise.race([cri.version({ version: '0.1.0' }), timeout.promise]).catch(
      (cause: Error) => {
        const reason = existsSync(socket) ? cause.message : 'there is no such socket';
        const hint = /(^|\/)docker\.sock$/.test(socket) ? "; Docker needs cri-dockerd, and that one's socket" : '';
        throw new CommandError(`no CRI v1 runtime responds at ${socket}: ${reason}${hint}`, { cause });
      },
    );
    clearTimeout(timer);
    return await work(cri, runtimeName);
  } catch (cause) {
    if (!(cause instanceof CriError)) throw cause;
    throw new CommandError(`the runtime at ${socket} failed: ${cause.message}`, { cause });
  } finally {
    clearTimeout(timer);
    cri.close();
  }
}

/** A kubelet deletes every pod that it does not know, so it must not be given another kubelet's runtime. Throws `CommandError`. */
export function checkExternalRuntime(socket: string, layout: ClusterLayout): Promise<void> {
  return withRuntime(socket, async (cri) => {
    const { items } = await cri.listPodSandbox({ filter: undefined });
    const { namespace, name } = items.find((sandbox) => !isOfCluster(sandbox, layout))?.metadata ?? {};
    if (name === undefined) return;
    throw new CommandError(
      `the runtime at ${socket} has pods of another cluster, such as ${namespace}/${name}, which this one would delete; ` +
        'stop that cluster, and remove its pods with crictl rmp --all --force',
    );
  });
}

/** Removes the cluster's pods, and no others. The result says what may be left. */
export async function removeExternalPods(socket: string, layout: ClusterLayout): Promise<string | undefined> {
  const { podLogs } = onlyNode(layout);
  // A complete `down` removes `run`: the runtime need not be there for a second one.
  if (!existsSync(podLogs) || !existsSync(join(layout.root, 'run'))) return undefined;
  try {
    await withRuntime(socket, async (cri) => {
      const { items } = await cri.listPodSandbox({ filter: undefined });
      const own = items.filter((sandbox) => isOfCluster(sandbox, layout));
      await forEachBounded(own, removalsMax, ({ id }) => removePod(cri, id));
    });
    return undefined;
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    return `containers may be left, because ${error.message}; start the runtime and repeat orrery down`;
  }
}

/** Containers first: cri-dockerd does not stop them with their sandbox. */
async function removePod(cri: Cri, podSandboxId: string): Promise<void> {
  const filter = { id: '', state: undefined, podSandboxId, labelSelector: {} };
  for (const { id } of (await cri.listContainers({ filter })).containers)
    await cri.stopContainer({ containerId: id, timeout: 0n });
  await cri.stopPodSandbox({ podSandboxId });
  await cri.removePodSandbox({ podSandboxId });
}

/** The kubelet makes a pod's log directory before its sandbox, and removes it afterwards. */
function isOfCluster({ metadata }: PodSandbox, layout: ClusterLayout): boolean {
  const { namespace = '', name = '', uid = '' } = metadata ?? {};
  return existsSync(join(onlyNode(layout).podLogs, podLogFolder(namespace, name, uid)));
}

function onlyNode(layout: ClusterLayout): ReturnType<ClusterLayout['node']> {
  const [node = ''] = nodeNames(1);
  return layout.node(node);
}
