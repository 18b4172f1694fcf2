import type { Container, LabelSelector, Pod, PodSpec } from '../../generated/kinds.ts';
import { deepEqual } from '../../object/deep-equal.ts';
import { Quantity } from '../../quantity/quantity.ts';
import { isEnabled } from '../../release/current-release.ts';
import { normalized } from '../../schema/normalized.ts';
import type { StrategyContext } from '../strategy.ts';
import { containersOf } from './containers-of.ts';
import { completePodResources } from './pod-resources-defaults.ts';
import { appArmorAnnotationWarning } from './pod-warnings.ts';
import { appArmorAnnotationPrefix, validateAppArmorProfile } from './security-profile-validation.ts';

/** A new pod's first status, and what its labels and annotations mean for its spec. */
export function preparePod(pod: Pod, { now, warn }: StrategyContext): void {
  if (isEnabled('PodLevelResourcesFixDefaulting')) completePodResources(pod.spec);
  pod.status = { phase: 'Pending', qosClass: pod.status?.qosClass || qosClassOf(pod) };
  if ((pod.spec.schedulingGates?.length ?? 0) > 0) {
    const message = 'Scheduling is blocked due to non-empty scheduling gates';
    const condition = { type: 'PodScheduled', status: 'False', reason: 'SchedulingGated', message };
    pod.status.conditions = [normalized('api.core.v1.PodCondition', { ...condition, lastTransitionTime: now })];
  }
  mergeLabelKeys(pod);
  copyAppArmorAnnotations(pod, warn);
  if (isEnabled('appArmorFieldsSetAnnotations')) annotateAppArmorProfiles(pod);
}

/** Upstream fills in what a kubelet's status update leaves out: the class, and the generations that were observed before. */
export function preparePodStatus(pod: Pod, old: Pod): void {
  if (old.metadata.ownerReferences) pod.metadata.ownerReferences = old.metadata.ownerReferences;
  else delete pod.metadata.ownerReferences;
  if (pod.metadata.deletionTimestamp && !old.metadata.deletionTimestamp) delete pod.metadata.deletionTimestamp;
  if (!pod.status.qosClass && old.status.qosClass) pod.status.qosClass = old.status.qosClass;
  if (!pod.status.observedGeneration && old.status.observedGeneration) {
    pod.status.observedGeneration = old.status.observedGeneration;
  }
  const before = Map.groupBy((old.status.conditions ?? []).toReversed(), ({ type }) => type);
  for (const condition of pod.status.conditions ?? []) {
    const generation = before.get(condition.type)?.pop()?.observedGeneration;
    if (!condition.observedGeneration && generation) condition.observedGeneration = generation;
  }
}

/** The values of the pod's own labels become conditions of the selectors that ask for them by key. */
function mergeLabelKeys({ metadata: { labels = {} }, spec }: Pod): void {
  const merge = (selector: LabelSelector | undefined, keys: readonly string[] = [], operator: 'In' | 'NotIn') => {
    if (!selector) return;
    const added = keys.flatMap((key) => {
      const value = labels[key];
      return value === undefined ? [] : [{ key, operator, values: [value] }];
    });
    if (added.length > 0) selector.matchExpressions = [...(selector.matchExpressions ?? []), ...added];
  };
  for (const affinity of [spec.affinity?.podAffinity, spec.affinity?.podAntiAffinity]) {
    const preferred = affinity?.preferredDuringSchedulingIgnoredDuringExecution ?? [];
    const terms = preferred.map(({ podAffinityTerm }) => podAffinityTerm);
    for (const term of [...terms, ...(affinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [])]) {
      merge(term?.labelSelector, term?.matchLabelKeys, 'In');
      merge(term?.labelSelector, term?.mismatchLabelKeys, 'NotIn');
    }
  }
  if (!isEnabled('MatchLabelKeysInPodTopologySpreadSelectorMerge')) return;
  for (const { labelSelector, matchLabelKeys } of spec.topologySpreadConstraints ?? []) {
    merge(labelSelector, matchLabelKeys, 'In');
  }
}

/** The annotations that were there before the fields still say which profile a container gets. */
function copyAppArmorAnnotations({ metadata: { annotations }, spec }: Pod, warn: StrategyContext['warn']): void {
  if (annotations === undefined || spec.os?.name === 'windows') return;
  for (const { container } of containersOf(spec, '')) {
    const annotation = annotations[appArmorAnnotationPrefix + container.name];
    if (annotation === undefined || container.securityContext?.appArmorProfile) continue;
    const profile = profileOf(annotation);
    const isValid = profile !== undefined && validateAppArmorProfile(profile, '').length === 0;
    if (isValid && deepEqual(profile, spec.securityContext?.appArmorProfile)) continue;
    warn?.(`metadata.annotations[${appArmorAnnotationPrefix}${container.name}]: ${appArmorAnnotationWarning}`);
    if (!isValid) continue;
    container.securityContext = { ...container.securityContext, appArmorProfile: profile };
  }
}

/** For kubelets that read only the annotations. */
function annotateAppArmorProfiles({ metadata, spec }: Pod): void {
  if (spec.os?.name === 'windows') return;
  for (const { container } of containersOf(spec, '')) {
    const profile = container.securityContext?.appArmorProfile ?? spec.securityContext?.appArmorProfile;
    if (!profile) continue;
    const annotation = ['unconfined', 'runtime/default', `localhost/${profile.localhostProfile}`].find((text) =>
      deepEqual(profileOf(text), profile),
    );
    if (annotation === undefined) continue;
    metadata.annotations ??= {};
    metadata.annotations[appArmorAnnotationPrefix + container.name] ??= annotation;
  }
}

function profileOf(annotation: string) {
  if (annotation === 'unconfined') return { type: 'Unconfined' };
  if (annotation === 'runtime/default') return { type: 'RuntimeDefault' };
  if (!annotation.startsWith('localhost/')) return undefined;
  return { type: 'Localhost', localhostProfile: annotation.slice('localhost/'.length) };
}

export type QosClass = 'Guaranteed' | 'Burstable' | 'BestEffort';

/** `Guaranteed`: every container limits CPU and memory to what it requests; `BestEffort`: no container asks for anything. */
export function qosClassOf({ spec }: { readonly spec: PodSpec }): QosClass {
  const containers = [...(spec.containers ?? []), ...(spec.initContainers ?? [])];
  const podLevel = spec.resources;
  const countsEmpty = !isEnabled('PodLevelResourcesFixKubeletQOSClass');
  const parts =
    podLevel && (countsEmpty || podLevel.requests || podLevel.limits) ? [{ resources: podLevel }] : containers;
  if (!parts.some(({ resources }) => asksForAny(resources?.requests) || asksForAny(resources?.limits)))
    return 'BestEffort';
  return parts.every(isGuaranteed) ? 'Guaranteed' : 'Burstable';
}

const computeResources = ['cpu', 'memory'] as const;

function asksForAny(list: Readonly<Record<string, string>> | undefined): boolean {
  return (
    list !== undefined &&
    computeResources.some((name) => list[name] !== undefined && (Quantity.tryParse(list[name])?.sign() ?? 0) > 0)
  );
}

function isGuaranteed({ resources }: Pick<Container, 'resources'>): boolean {
  return computeResources.every((name) => {
    const limit = Quantity.tryParse(resources?.limits?.[name] ?? '');
    const request = Quantity.tryParse(resources?.requests?.[name] ?? '');
    return limit !== undefined && limit.sign() > 0 && request?.equals(limit) === true;
  });
}
