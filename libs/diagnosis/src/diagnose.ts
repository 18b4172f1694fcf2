import type { ApiObject } from '@orrery/api/objects';
import { diagnosisOf } from './engine/diagnosis-of.ts';
import { RootCauses, type Verdict } from './engine/root-causes.ts';
import { unknown } from './engine/rule.ts';
import type { Diagnosis, Problem, Suspect } from './model/diagnosis.ts';
import { idKey, idOf, type ObjectId } from './model/object-id.ts';
import { adviceRules, allRules } from './rules/all-rules.ts';
import type { ClusterView } from './view/cluster-view.ts';

const affectedMax = 100;
/** A problem is presented by the workload that users know; kinds that are not named follow. */
const leadingKinds = ['Deployment', 'StatefulSet', 'DaemonSet', 'CronJob', 'Job', 'ReplicaSet', 'Pod', 'Namespace'];

const rootCausesOf = (view: ClusterView) => new RootCauses(view, allRules);
const adviceOf = (view: ClusterView) => new RootCauses(view, adviceRules);

/** The reasons of findings that often explain a failure, but may be intended. */
export const suspectReasons = new Set(
  `BlockedByNetworkPolicy ExternalNameIsAddress Forbidden NoClusterDns NotRun RoleNotFound SeveralWorkloads SubjectNotFound
  UndeclaredProbePort UndeclaredTargetPort UnknownTargetPort UnreachableService WrongApiGroup`.split(/\s+/),
);

/** What an object waits for or died of. It never throws, also not for an object that does not exist. */
export function diagnose(view: ClusterView, id: ObjectId): Diagnosis {
  const object = view.find(id);
  const rootCauses = view.memo(rootCausesOf);
  if (!object) return diagnosisOf(rootCauses.ofAbsent(id));
  const [worst, ...others] = [...rootCauses.of(object), ...view.memo(adviceOf).of(object)];
  if (worst?.health === 'progressing' && view.observations.isClockPaused) {
    const diagnosis = diagnosisOf(worst, others);
    return {
      ...diagnosis,
      notes: ["The cluster's clock is paused, so no delay, retry or grace period ends.", ...diagnosis.notes],
    };
  }
  if (worst) return diagnosisOf(worst, others);
  const finding = unknown('NoFinding', 'shows no known problem');
  return diagnosisOf({ object: id, finding, health: 'unknown', isCauseKnown: false, key: '', length: 1 });
}

/** The problems of the selected objects, grouped by root cause. Those that affect the most objects come first. */
export function findProblems(view: ClusterView, isSelected: (object: ApiObject) => boolean = () => true): Problem[] {
  const rootCauses = view.memo(rootCausesOf);
  const groups = new Map<string, Map<ApiObject, Verdict>>();
  for (const object of view.all()) {
    if (!isSelected(object)) continue;
    for (const [index, verdict] of rootCauses.of(object).entries()) {
      if (verdict.health !== 'problem' || (index > 0 && !verdict.isCauseKnown)) break;
      if (verdict.finding.isPast) continue;
      const group = groups.get(verdict.key) ?? new Map<ApiObject, Verdict>();
      if (!group.has(object)) groups.set(verdict.key, group.set(object, verdict));
    }
  }
  return [...groups]
    .sort(([key, group], [otherKey, other]) => other.size - group.size || compare(key, otherKey))
    .map(([key, group]) => problemOf(key, [...group.values()]));
}

/** What may be wrong with the selected objects, although it is no certain problem. The pods of one owner count once. */
export function findSuspects(view: ClusterView, isSelected: (object: ApiObject) => boolean): Suspect[] {
  const suspects = new Map<string, Suspect>();
  for (const object of view.all()) {
    if (!isSelected(object) || object.metadata.labels?.['kubernetes.io/bootstrapping']) continue;
    const owner = ['Pod', 'ReplicaSet', 'Job'].includes(object.kind) ? view.controllerOf(object) : undefined;
    // Advice on a workload covers what it creates, and the denials of a ServiceAccount those of its pods.
    for (const verdict of [...view.memo(rootCausesOf).of(object), ...(owner ? [] : view.memo(adviceOf).of(object))]) {
      const { reason, text } = verdict.finding;
      if (verdict.health === 'problem' || !suspectReasons.has(reason)) continue;
      if (reason === 'Forbidden' && object.kind !== 'ServiceAccount') continue;
      const key = `${idKey(idOf(owner ?? object))} ${text}`;
      if (!suspects.has(key))
        suspects.set(key, { object: verdict.object, reason, sentence: diagnosisOf(verdict).sentence });
    }
  }
  return [...suspects.values()];
}

function problemOf(key: string, verdicts: Verdict[]): Problem {
  const place = ({ object }: Verdict) => leadingKinds.indexOf(object.kind) + 1 || leadingKinds.length + 1;
  verdicts.sort(
    (one, other) =>
      place(one) - place(other) || other.length - one.length || compare(idKey(one.object), idKey(other.object)),
  );
  const counts = new Map<string, number>();
  for (const { object } of verdicts) counts.set(object.kind, (counts.get(object.kind) ?? 0) + 1);
  const affected = verdicts.slice(0, affectedMax).map(({ object }) => object);
  return { key, diagnosis: diagnosisOf(verdicts[0] as Verdict), affected, counts: Object.fromEntries(counts) };
}

function compare(one: string, other: string): number {
  return one < other ? -1 : Number(one > other);
}
