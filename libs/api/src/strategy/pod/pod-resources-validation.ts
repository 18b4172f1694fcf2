import { type FieldError, forbiddenField, invalidValue, notSupported } from '../../errors/field-error.ts';
import type { PodSpec } from '../../generated/kinds.ts';
import { Quantity } from '../../quantity/quantity.ts';
import { isEnabled } from '../../release/current-release.ts';
import { asSent } from '../../schema/sent-empty.ts';
import { ratcheting } from '../ratcheting.ts';
import { validateResourceName } from '../resource-amounts/resource-amounts-validation.ts';
import { isHugePages, isPodLevelResource, podLevelResources } from '../resource-amounts/resource-names.ts';
import { aggregateContainers } from './container-requests.ts';
import { validateResources } from './resources-validation.ts';

/** What a pod as a whole asks for: never less than its containers together, its limits never below one container's. */
export function validatePodResources(spec: PodSpec, claimNames: ReadonlySet<string>, path: string): FieldError[] {
  const { resources } = spec;
  if (!resources) return [];
  if (spec.os?.name === 'windows' && isEnabled('podResourcesAreForbiddenOnWindows')) {
    return ratcheting([forbiddenField(path, 'may not be set for a windows pod')]);
  }
  return [
    ...(asSent(resources).claims
      ? [forbiddenField(`${path}.claims`, 'claims may not be set for Resources at pod-level')]
      : []),
    ...validateResources(resources, claimNames, path, validatePodResourceName),
    ...validateCovers(spec, 'requests', path),
    ...ratcheting(validateCovers(spec, 'limits', path)),
    ...validateContainerLimits(spec, path),
  ];
}

function validatePodResourceName(name: string, field: string): FieldError[] {
  const findings = validateResourceName(name, field);
  if (findings.length > 0 || isPodLevelResource(name)) return findings;
  return [notSupported(field, name, [...podLevelResources, 'hugepages-'].sort())];
}

/** Of the limits, only those of huge pages add up: they cannot be overcommitted. */
function validateCovers(spec: PodSpec, kind: 'requests' | 'limits', path: string): FieldError[] {
  return [...aggregateContainers(spec, kind)].flatMap(([name, total]) => {
    const own = Quantity.tryParse(spec.resources?.[kind]?.[name] ?? '');
    if (own === undefined || total.compare(own) <= 0 || (kind === 'limits' && !isHugePages(name))) return [];
    const text = `must be greater than or equal to aggregate container ${kind} of ${total}`;
    return [invalidValue(`${path}.${kind}[${name}]`, own.toString(), text)];
  });
}

function validateContainerLimits(spec: PodSpec, path: string): FieldError[] {
  return (spec.containers ?? []).flatMap(({ resources }, i) =>
    Object.entries(resources?.limits ?? {}).flatMap(([name, text]) => {
      const limit = Quantity.tryParse(text);
      const most = Quantity.tryParse(spec.resources?.limits?.[name] ?? '');
      if (!limit || !most || limit.compare(most) <= 0) return [];
      const detail = `must be less than or equal to pod limits of ${most}`;
      return [invalidValue(`${path}.containers[${i}][${name}].limits`, limit.toString(), detail)];
    }),
  );
}
