import type { ApiObject } from '@orrery/api/objects';
import { type Milliseconds, sleepOrStop } from '@orrery/runtime';
import type { ChaosCluster } from '../cluster/chaos-cluster.ts';
import { millisecondsOf } from '../description/check-value.ts';
import type { ExperimentSpec, Manifest } from '../description/experiment.ts';
import type { ProbeTrack } from '../probes/probe-track.ts';
import type { Happenings } from './happenings.ts';
import { isBuiltIn, labelOf, type Stage } from './stage.ts';

type Change = NonNullable<ExperimentSpec['changes']>[number];

/** With one of these, the user has said what a change must bring about. */
const effectProbes = ['object', 'request', 'url', 'command', 'prometheus'];

/** What a run does to its objects while the faults strike. */
export class Changes {
  /** The custom resources whose spec it has changed, as they were stored, by `KIND NAME`. */
  private readonly custom = new Map<string, { body: Manifest; stored: ApiObject; at: Milliseconds }>();

  constructor(
    private readonly cluster: ChaosCluster,
    private readonly spec: ExperimentSpec,
    private readonly stage: Stage,
    private readonly happenings: Happenings,
  ) {}

  /** One promise for each change. None is made before `ready`, and those of the same time are made in their order. */
  make(ready: Promise<unknown>, signal: AbortSignal): Promise<void>[] {
    const { timers } = this.cluster.host;
    const latest = new Map<Milliseconds, Promise<void>>();
    return (this.spec.changes ?? []).map((change) => {
      const after = millisecondsOf(change.after);
      const due = Promise.all([sleepOrStop(timers, after, signal), ready, latest.get(after)]);
      const made = due.then(() => (signal.aborted ? undefined : this.makeOne(change, signal)));
      latest.set(after, made);
      return made;
    });
  }

  /** A sentence for each change of a custom resource that no controller is known to have acted on. */
  async unnoticed(tracks: readonly ProbeTrack[]): Promise<string[]> {
    const { probes } = this.spec;
    if (probes.some(({ kind }) => effectProbes.includes(kind))) return [];
    const ofWorkloads = tracks.filter((_, index) => ['rollout', 'budget'].includes(probes[index]?.kind ?? ''));
    const sentences = [...this.custom].map(async ([label, { body, stored, at }]) => {
      if (ofWorkloads.some((track) => track.hasChangedSince(at))) return [];
      const now = await this.stage.get(body).catch(() => undefined);
      if (now?.metadata.resourceVersion !== stored.metadata.resourceVersion) return [];
      return `nothing shows that the change of ${label} took effect; add an object probe`;
    });
    return (await Promise.all(sentences)).flat();
  }

  private async makeOne({ apply, patch, delete: deleted }: Change, signal: AbortSignal): Promise<void> {
    const { stage, cluster } = this;
    const body = apply ?? patch ?? deleted;
    if (body === undefined) return;
    const [label, at] = [labelOf(body), cluster.host.clock.now()];
    if (deleted) await stage.delete(body, signal);
    else {
      const stored = await (apply ? stage.apply(body, signal) : stage.patch(body, signal));
      if (!isBuiltIn(body) && 'spec' in body) this.custom.set(label, { body, stored, at });
    }
    this.happenings.note('change', `${label} is ${apply ? 'applied' : patch ? 'patched' : 'deleted'}`, { label });
  }
}
