import type { Help } from './requeue-rules.ts';
import type { WaitingPod } from './waiting-pod.ts';

/** Pods that wait for a change, found by the plugins that have turned them down. */
export class UnschedulablePods {
  /** In the order in which they were tried. */
  private readonly pods = new Map<string, WaitingPod>();
  private readonly byPlugin = new Map<string, Set<string>>();
  private gated = 0;

  /** How many of them must not even be tried. */
  get gatedCount(): number {
    return this.gated;
  }

  get size(): number {
    return this.pods.size;
  }

  get(uid: string): WaitingPod | undefined {
    return this.pods.get(uid);
  }

  /** The one that was tried first. */
  peek(): WaitingPod | undefined {
    return this.pods.values().next().value;
  }

  values(): WaitingPod[] {
    return [...this.pods.values()];
  }

  set(uid: string, pod: WaitingPod): void {
    const known = this.pods.get(uid);
    this.pods.set(uid, pod);
    this.gated += Number(pod.isGated === true) - Number(known?.isGated === true);
    if (known?.rejectedBy === pod.rejectedBy) return;
    this.forget(uid, known);
    for (const plugin of pod.rejectedBy) {
      this.byPlugin.getOrInsertComputed(plugin, () => new Set()).add(uid);
    }
  }

  delete(uid: string): void {
    const known = this.pods.get(uid);
    this.gated -= Number(known?.isGated === true);
    this.forget(uid, known);
    this.pods.delete(uid);
  }

  /** The pods that a change may help, from what it may do for each plugin. Looks at no others. */
  helped(by: (plugin: string) => Help | undefined): WaitingPod[] {
    const helped = new Set<WaitingPod>();
    for (const [plugin, uids] of this.byPlugin) {
      const helps = by(plugin);
      if (!helps) continue;
      for (const uid of uids) {
        const waiting = this.pods.get(uid);
        if (waiting && !helped.has(waiting) && helps(waiting.pod)) helped.add(waiting);
      }
    }
    return [...helped];
  }

  /** How many pods of each scheduler name the plugins have turned down. Looks at all of them. */
  *reasons(): Iterable<readonly [plugin: string, schedulerName: string, pods: number]> {
    for (const [plugin, uids] of this.byPlugin) {
      const counts = new Map<string, number>();
      for (const uid of uids) {
        const schedulerName = this.pods.get(uid)?.pod.spec.schedulerName ?? '';
        counts.set(schedulerName, (counts.get(schedulerName) ?? 0) + 1);
      }
      for (const [schedulerName, count] of counts) yield [plugin, schedulerName, count];
    }
  }

  private forget(uid: string, known: WaitingPod | undefined): void {
    for (const plugin of known?.rejectedBy ?? []) {
      const uids = this.byPlugin.get(plugin);
      uids?.delete(uid);
      if (uids?.size === 0) this.byPlugin.delete(plugin);
    }
  }
}
