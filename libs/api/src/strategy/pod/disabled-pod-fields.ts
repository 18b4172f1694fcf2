import type { Container, PodSpec, PodTemplateSpec } from '../../generated/kinds.ts';
import { releaseOf } from '../../release/kubernetes-release.ts';
import type { ResourceInfo } from '../../resource/resource-table.ts';
import { isSidecar } from '../../status/pod-predicates.ts';
import { containersOf } from './containers-of.ts';

interface TemplateHolder {
  readonly template?: PodTemplateSpec;
  readonly spec?: TemplateHolder;
  readonly jobTemplate?: TemplateHolder;
}

/** What a disabled gate removes from a pod or a pod template beyond the gate's own fields. Changes `object`. */
export function dropDisabledPodFields(info: ResourceInfo, object: object, old: object | undefined): void {
  const spec = podSpecOf(info, object);
  if (spec === undefined) return;
  const release = releaseOf(info);
  const before = old && podSpecOf(info, old);
  if (!release.has('ImageVolume') && imageVolumeNames(before).size === 0) dropImageVolumes(spec);
  if (!release.has('ContainerStopSignals') && withStopSignal(before).length === 0) dropSignalOnlyLifecycles(spec);
  if (release.has('ContainerRestartRules') || !release.has('containerRestartPolicyIsDroppedWhenDisabled')) return;
  if (withGatedRestartPolicy(before).length > 0) return;
  for (const container of [...withGatedRestartPolicy(spec), ...(spec.ephemeralContainers ?? [])])
    delete container.restartPolicy;
}

function podSpecOf({ kind }: ResourceInfo, object: object): PodSpec | undefined {
  if (kind === 'Pod') return (object as PodTemplateSpec).spec;
  const { template, spec } = object as TemplateHolder;
  return (template ?? spec?.template ?? spec?.jobTemplate?.spec?.template)?.spec;
}

function imageVolumeNames(spec: PodSpec | undefined): Set<string> {
  return new Set(spec?.volumes?.filter(({ image }) => image).map(({ name }) => name));
}

/** The whole volume goes, and its mounts with it. */
function dropImageVolumes(spec: PodSpec): void {
  const names = imageVolumeNames(spec);
  if (names.size === 0) return;
  spec.volumes = spec.volumes?.filter(({ image }) => !image);
  if (!spec.volumes?.length) delete spec.volumes;
  for (const { container } of containersOf(spec, '')) {
    container.volumeMounts = container.volumeMounts?.filter(({ name }) => !names.has(name));
    if (!container.volumeMounts?.length) delete container.volumeMounts;
  }
}

function withStopSignal(spec: PodSpec | undefined): Pick<Container, 'lifecycle'>[] {
  return (spec ? containersOf(spec, '') : [])
    .map(({ container }) => container)
    .filter(({ lifecycle }) => lifecycle?.stopSignal);
}

function dropSignalOnlyLifecycles(spec: PodSpec): void {
  for (const container of withStopSignal(spec)) {
    if (!container.lifecycle?.postStart && !container.lifecycle?.preStop) delete container.lifecycle;
  }
}

function withGatedRestartPolicy({ containers, initContainers = [] }: Partial<PodSpec> = {}): Container[] {
  const others = [...(containers ?? []), ...initContainers.filter((container) => !isSidecar(container))];
  return others.filter(({ restartPolicy }) => restartPolicy !== undefined);
}
