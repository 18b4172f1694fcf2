import {
  type ApiObject,
  CronJob,
  DaemonSet,
  Deployment,
  Job,
  type LabelMatcher,
  Pod,
  ReplicaSet,
  ReplicationController,
  StatefulSet,
} from '@orrery/api/objects';
import { type KindOf, objectId } from '../../model/object-id.ts';
import type { ClusterView } from '../../view/cluster-view.ts';

export type Labels = Readonly<Record<string, string>>;

interface PodTemplate {
  readonly metadata?: { readonly labels?: Labels | undefined };
  readonly spec?: Pod['spec'];
}

export interface Workload extends ApiObject {
  readonly spec?: {
    readonly replicas?: number;
    readonly template?: PodTemplate;
    readonly jobTemplate?: { readonly spec?: { readonly template?: PodTemplate } };
  };
}

export const workloadKinds: readonly KindOf[] = [
  Deployment,
  StatefulSet,
  DaemonSet,
  ReplicaSet,
  ReplicationController,
  CronJob,
  Job,
];

/** A pod is its own template. */
export function podTemplateOf(object: ApiObject): PodTemplate {
  if (object.kind === 'Pod') return object as Pod;
  const { spec } = object as Workload;
  return spec?.template ?? spec?.jobTemplate?.spec?.template ?? {};
}

export function podLabelsOf(object: ApiObject): Labels {
  return podTemplateOf(object).metadata?.labels ?? {};
}

/** Without those that have terminated. */
export function selectedPods(view: ClusterView, namespace: string | undefined, selector: LabelMatcher): Pod[] {
  return view.memo(podIndex).select(namespace, selector);
}

/** The top-level workloads and bare pods whose pods match, or would if they existed. Without a namespace: in all. */
export function selectedWorkloads(
  view: ClusterView,
  namespace: string | undefined,
  selector: LabelMatcher,
): Workload[] {
  return view.memo(workloadIndex).select(namespace, selector) as Workload[];
}

function podIndex(view: ClusterView): LabelIndex<Pod> {
  return new LabelIndex(
    view.list(Pod).filter(({ status }) => status?.phase !== 'Succeeded' && status?.phase !== 'Failed'),
  );
}

function workloadIndex(view: ClusterView): LabelIndex<ApiObject> {
  const kinds = new Set(workloadKinds.map((kind) => objectId(kind, '', '').kind));
  const all = [...workloadKinds.flatMap((kind) => view.list(kind)), ...view.list(Pod)];
  return new LabelIndex(all.filter((one) => !kinds.has(view.controllerOf(one)?.kind ?? '')));
}

class LabelIndex<T extends ApiObject> {
  /** By namespace, and by `key=value`. */
  private readonly lists = new Map<string, T[]>();

  constructor(private readonly all: readonly T[]) {
    for (const object of all) {
      const labels = Object.entries(podLabelsOf(object)).map(([key, value]) => `${key}=${value}`);
      for (const key of [object.metadata.namespace ?? '', ...labels]) this.lists.getOrInsert(key, []).push(object);
    }
  }

  select(namespace: string | undefined, selector: LabelMatcher): T[] {
    let fewest = namespace ? (this.lists.get(namespace) ?? []) : this.all;
    for (const { key, operator, values } of selector.requirements) {
      if (operator !== '=') continue;
      const labelled = this.lists.get(`${key}=${values[0]}`) ?? [];
      if (labelled.length < fewest.length) fewest = labelled;
    }
    return fewest.filter(
      (one) => (!namespace || one.metadata.namespace === namespace) && selector.matches(podLabelsOf(one)),
    );
  }
}
