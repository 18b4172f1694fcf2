import type { Pod } from '@orrery/api/objects';
import type { Eventually } from '@orrery/runtime';
import { asExited } from '../pod-lifecycle/lost-runs.ts';
import { reportedRuns } from '../pod-lifecycle/reported-runs.ts';
import { currentSandbox, newestContainer, type RuntimePod } from '../pod-lifecycle/runtime-pod.ts';
import type { NodeContext } from '../pod-workers/node-context.ts';

const fileBytesMax = 64 * 1024;

/**
 * The runs of a restored pod that had finished before the save, and whose work is in its volumes. The saved volumes list them in the pod's directory, so a
 * restarted kubelet knows them too. The list counts until the pod is initialized: a later sandbox runs all init containers, as upstream's does.
 */
export class SavedRuns {
  /** `undefined` until the file has been read. */
  private ids: ReadonlySet<string> | undefined;

  constructor(
    private readonly context: Pick<NodeContext, 'folders' | 'volumeDriver' | 'host'>,
    private readonly uid: string,
  ) {}

  addTo(pod: () => Pod, runtime: RuntimePod): Eventually<RuntimePod> {
    return this.ids?.size === 0 ? runtime : this.add(pod(), runtime);
  }

  private async add(pod: Pod, runtime: RuntimePod): Promise<RuntimePod> {
    const { folders, volumeDriver, host } = this.context;
    const sandboxId = currentSandbox(runtime)?.id ?? '';
    const isMain = (name: string) => pod.spec.containers.some((container) => container.name === name);
    if (runtime.containers.some((run) => run.sandboxId === sandboxId && isMain(run.name))) {
      if ((await volumeDriver.kindOf(folders.saved(this.uid))) !== 'missing')
        await volumeDriver.remove(folders.saved(this.uid));
      this.ids = new Set();
      return runtime;
    }
    this.ids ??= await this.read();
    const saved = reportedRuns(pod)
      .filter(({ id, container }) => this.ids?.has(id) && !newestContainer(runtime, container.name))
      .map((run) => ({
        ...asExited(pod, run, host.clock.now()),
        // A main container in the sandbox would mean that the sidecars have started.
        sandboxId: isMain(run.container.name) ? '' : sandboxId,
        isSaved: true,
      }));
    return { ...runtime, containers: [...runtime.containers, ...saved] };
  }

  private async read(): Promise<Set<string>> {
    const bytes = await this.context.volumeDriver.readFile(this.context.folders.savedRuns(this.uid), fileBytesMax);
    return new Set(bytes ? Buffer.from(bytes).toString().split('\n') : []);
  }
}
