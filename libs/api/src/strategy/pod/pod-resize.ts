import { type FieldError, forbiddenField, invalidValue } from '../../errors/field-error.ts';
import type { Container, Pod, PodSpec } from '../../generated/kinds.ts';
import { semanticEqual } from '../../object/semantic-equal.ts';
import { Quantity } from '../../quantity/quantity.ts';
import { isEnabled } from '../../release/current-release.ts';
import { isSidecar } from '../../status/pod-predicates.ts';
import { checkEach } from '../field-validation.ts';
import type { SubresourceRules } from '../kind-rules.ts';
import { keepMetadata } from '../object-meta/status-metadata.ts';
import { mirrorAnnotation } from './pod-annotations-validation.ts';
import { qosClassOf } from './pod-preparation.ts';
import { completePodResources } from './pod-resources-defaults.ts';

type Sized = Pick<Container, 'resources'>;
type Amounts = Readonly<Record<string, string>>;

/** `pods/resize`: other requests and limits of CPU and memory for the containers of a running pod. */
export const podResizeRules: SubresourceRules<Pod> = {
  countsGenerations: true,
  prepare: (pod, old) => {
    keepMetadata(pod, old);
    const containers = withResources(pod.spec.containers, old.spec.containers);
    const initContainers = withResources(pod.spec.initContainers, old.spec.initContainers);
    const { resources: _, initContainers: __, ...unchanged } = old.spec;
    const { resources } = (isEnabled('InPlacePodLevelResourcesVerticalScaling') ? pod : old).spec;
    pod.spec = {
      ...unchanged,
      containers: containers ?? [],
      ...(initContainers && { initContainers }),
      ...(resources && { resources: { ...resources } }),
    };
    if (isEnabled('PodLevelResourcesFixDefaulting') && !semanticEqual(resources, old.spec.resources))
      completePodResources(pod.spec);
  },
  validate: validateResize,
};

/** The old containers with the new resources; where containers came, went or moved, the new ones, for validation to refuse. */
function withResources(containers: Container[] | undefined, old: Container[] | undefined): Container[] | undefined {
  const before = old ?? [];
  const now = containers ?? [];
  const sameContainers = now.length === before.length && now.every(({ name }, i) => name === before[i]?.name);
  if (!sameContainers) return containers;
  return old?.map((container, i) => {
    const { resources, resizePolicy } = now[i] ?? container;
    const { resources: _, resizePolicy: __, ...rest } = container;
    return { ...rest, ...(resources && { resources }), ...(resizePolicy && { resizePolicy }) };
  });
}

function validateResize(pod: Pod, old: Pod): FieldError[] {
  const refusal = refusalOf(old);
  // Upstream's text for an empty path.
  if (refusal) return [forbiddenField('[]', refusal)];
  const findings: FieldError[] = [];
  const qosClass = old.status.qosClass ?? qosClassOf(old);
  if (qosClassOf(pod) !== qosClass) {
    findings.push(invalidValue('spec', qosClass, 'Pod QOS Class may not change as a result of resizing'));
  }
  const running = old.status.containerStatuses?.find(({ state }) => state?.running);
  if (running && !running.resources && !isEnabled('resizesIgnoreReportedResources')) {
    findings.push(forbiddenField('spec', 'Pod running on node without support for resize'));
  }
  const misplaced = validateContainerNames(pod.spec, old.spec);
  return [
    ...findings,
    ...validatePodLevel(pod, old),
    ...(misplaced.length > 0 ? misplaced : validateContainers(pod, old)),
  ];
}

function refusalOf({ metadata, spec }: Pod): string | undefined {
  if (metadata.annotations?.[mirrorAnnotation] !== undefined) return 'static pods cannot be resized';
  if ((spec.resources?.requests || spec.resources?.limits) && !isEnabled('InPlacePodLevelResourcesVerticalScaling')) {
    return isEnabled('resizeErrorsNameTheirCause')
      ? 'resize of pods with pod-level resources is forbidden when InPlacePodLevelResourcesVerticalScalingEnabled feature gate is disabled'
      : 'pods with pod-level resources cannot be resized';
  }
  return spec.os?.name === 'windows' ? 'windows pods cannot be resized' : undefined;
}

function validateContainerNames(spec: PodSpec, old: PodSpec): FieldError[] {
  return (['containers', 'initContainers'] as const).flatMap((list) => {
    const now = (spec[list] ?? []).map(({ name }) => name);
    const before = (old[list] ?? []).map(({ name }) => name);
    if (now.length !== before.length) {
      return [forbiddenField(`spec.${list}`, `${list} may not be added or removed on resize`)];
    }
    return checkEach(now, `spec.${list}`, (name, at, i) =>
      name === before[i] ? [] : [forbiddenField(`${at}.name`, `${list} may not be renamed or reordered on resize`)],
    );
  });
}

/** One container before and after the resize. */
interface Resize {
  readonly now: Container;
  readonly before: Container;
  readonly path: string;
}

function validateContainers({ spec }: Pod, { spec: old }: Pod): FieldError[] {
  const resizesIn = (list: 'initContainers' | 'containers'): Resize[] =>
    (old[list] ?? []).map((before, i) => ({ before, now: spec[list]?.[i] ?? before, path: `spec.${list}[${i}]` }));
  const [init, regular] = [resizesIn('initContainers'), resizesIn('containers')];
  return [
    ...[...init.filter(({ before }) => isResizableInit(before)), ...regular].flatMap(({ now, before, path }) => [
      ...validateRemoval(now, before, `${path}.resources`),
      ...validateMemoryLimit(now, before, `${path}.resources.limits[memory]`),
    ]),
    ...regular
      .filter(({ now, before }) => !differsInSizeOnly(now, before))
      .map(() => forbiddenField('spec', 'only cpu and memory resources are mutable')),
    ...init.flatMap(validateInitResize),
  ];
}

function isResizableInit(container: Container): boolean {
  return isSidecar(container) || isEnabled('InPlacePodVerticalScalingInitContainers');
}

function validateInitResize({ now, before, path }: Resize): FieldError[] {
  if (semanticEqual(now, before)) return [];
  if (!isResizableInit(before))
    return [forbiddenField('spec', 'resources for non-sidecar init containers are immutable')];
  const immutable = isEnabled('resizeErrorsNameTheContainer')
    ? forbiddenField(path, 'only cpu and memory resources for init or sidecar containers are mutable')
    : forbiddenField('spec', 'only cpu and memory resources for sidecar containers are mutable');
  const restarts =
    !isSidecar(before) && now.resizePolicy?.some(({ restartPolicy }) => restartPolicy === 'RestartContainer');
  const text = 'non-sidecar init containers with a resize policy of RestartContainer cannot be resized';
  return [...(differsInSizeOnly(now, before) ? [] : [immutable]), ...(restarts ? [forbiddenField(path, text)] : [])];
}

function validateMemoryLimit(now: Container, before: Container, field: string): FieldError[] {
  const policy = now.resizePolicy?.find(({ resourceName }) => resourceName === 'memory');
  if (isEnabled('memoryLimitsShrinkInPlace') || policy?.restartPolicy === 'RestartContainer') return [];
  const [limit, old] = [now, before].map(({ resources }) => Quantity.tryParse(resources?.limits?.memory ?? ''));
  if (!limit || (old && limit.compare(old) >= 0)) return [];
  return [
    forbiddenField(
      field,
      `memory limits cannot be ${old ? 'decreased' : 'added'} unless resizePolicy is RestartContainer`,
    ),
  ];
}

function validatePodLevel({ spec }: Pod, { spec: old }: Pod): FieldError[] {
  if (old.resources && !spec.resources)
    return [forbiddenField('spec.resources', 'pod-level resources cannot be removed')];
  const findings = validateRemoval(spec, old, 'spec.resources', 'pod-level resource');
  if (differsInSizeOnly({ resources: spec.resources }, { resources: old.resources })) return findings;
  return [...findings, forbiddenField('spec', 'only cpu and memory resources are mutable at pod-level')];
}

function validateRemoval(now: Sized, before: Sized, path: string, noun = 'resource'): FieldError[] {
  return (['requests', 'limits'] as const).flatMap((kind) => {
    const kept = Object.keys(before.resources?.[kind] ?? {}).every((name) => now.resources?.[kind]?.[name]);
    return kept ? [] : [forbiddenField(`${path}.${kind}`, `${noun} ${kind} cannot be removed`)];
  });
}

function differsInSizeOnly(now: Sized, before: Sized): boolean {
  const rest = (amounts: Amounts = {}) => {
    const { cpu: _, memory: __, ...others } = amounts;
    return others;
  };
  // A changed resize policy counts like any other field.
  const part = (container: Sized) => ({
    ...container,
    resources: {
      ...container.resources,
      limits: rest(container.resources?.limits),
      requests: rest(container.resources?.requests),
    },
  });
  // In earlier versions, upstream's comparison loses the new claims, so a container with claims prevents every resize.
  return (!before.resources?.claims || isEnabled('resizesKeepClaims')) && semanticEqual(part(now), part(before));
}
