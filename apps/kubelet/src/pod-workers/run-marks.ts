import { SmallMap } from '@orrery/runtime';
import type { RunMark, RuntimePod } from '../pod-lifecycle/runtime-pod.ts';

/** What a worker knows of runs beyond what the runtime tells, by container id. */
export class RunMarks extends SmallMap<string, RunMark> {
  /** Puts the marks on the runs, and forgets those of runs that are gone. */
  on(runtime: RuntimePod): RuntimePod {
    if (this.size === 0) return runtime;
    for (const id of this.keys()) if (!runtime.containers.some((run) => run.id === id)) this.delete(id);
    return { ...runtime, containers: runtime.containers.map((run) => ({ ...run, mark: this.get(run.id) })) };
  }
}
