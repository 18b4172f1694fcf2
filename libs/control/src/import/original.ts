import type { ApiObject, Event, OwnerReference, Pod, ReplicaSet } from '@orrery/api/objects';
import { type ImportRecord, isUnknownInImport } from '@orrery/api/simulation';
import { type Milliseconds, parseTime } from '@orrery/runtime';
import { type ImportedObjects, objectsOf, type SourceFacts } from './imported-object.ts';

/** What the input tells of the original cluster. `objects` grows as placeholders are added. */
export class Original {
  readonly pods: readonly Pod[];
  /** By uid of their object, the newest first. */
  private readonly warnings: ReadonlyMap<string | undefined, Event[]>;

  constructor(
    readonly objects: ImportedObjects,
    readonly record: ImportRecord,
    readonly timeMs: Milliseconds,
    readonly facts: SourceFacts & { readonly hasSystemPods: boolean },
  ) {
    this.pods = objectsOf<Pod>(objects, 'core/pods');
    const events = objectsOf<Event>(objects, 'core/events').sort((one, other) => eventTime(other) - eventTime(one));
    this.warnings = Map.groupBy(events, ({ involvedObject }) => involvedObject?.uid);
  }

  /** Whether the original may have objects of that kind that the input lacks. */
  lacks(kind: string, namespace?: string): boolean {
    return isUnknownInImport(this.record, kind, namespace);
  }

  warningsOf({ metadata }: ApiObject): readonly Event[] {
    return this.warnings.get(metadata.uid) ?? [];
  }

  ageOf(time: string | undefined): Milliseconds {
    return this.timeMs - (parseTime(time ?? '') ?? this.timeMs);
  }

  /** Workloads that report pods of which the input has none. The copy starts new ones. */
  get workloadsWithoutPods(): ApiObject[] {
    const owners = new Set(this.pods.map((pod) => controllerReference(pod)?.uid));
    const namespaces = new Set(this.pods.map(({ metadata }) => metadata.namespace));
    return ['apps/deployments', 'apps/replicasets', 'apps/statefulsets']
      .flatMap((resource) => objectsOf<ReplicaSet>(this.objects, resource))
      .filter(
        ({ kind, metadata, status }) =>
          status.replicas && !(kind === 'Deployment' ? namespaces.has(metadata.namespace) : owners.has(metadata.uid)),
      );
  }

  /** Any real cluster has pods in kube-system, so a dump without them is of some namespaces only. */
  get hasAllPods(): boolean {
    const isListed = this.facts.listed?.some(({ kind, namespace }) => kind === 'Pod' && !namespace);
    return !this.lacks('Pod') && (isListed || this.facts.hasSystemPods);
  }
}

export function eventTime({ series, lastTimestamp, metadata }: Event): Milliseconds {
  return parseTime(series?.lastObservedTime ?? lastTimestamp ?? metadata.creationTimestamp ?? '') ?? 0;
}

export function controllerReference({ metadata }: ApiObject): OwnerReference | undefined {
  return metadata.ownerReferences?.find(({ controller }) => controller);
}
