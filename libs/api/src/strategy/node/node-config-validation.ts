import { type FieldError, forbiddenField, invalidValue, required } from '../../errors/field-error.ts';
import type { ConfigMapNodeConfigSource, Node, NodeConfigSource } from '../../generated/kinds.ts';
import { dnsLabelErrors, dnsSubdomainErrors } from '../../selectors/label-format.ts';
import { configKeyErrors } from '../config/config-key.ts';
import { validateRequiredFormat } from '../field-validation.ts';

type Place = 'spec' | 'status';

/** Where a kubelet had its configuration from, in the times of dynamic configuration. Still checked, but of no effect. */
export function validateConfigSource(source: NodeConfigSource, place: Place, path: string): FieldError[] {
  const { configMap } = source;
  if (!configMap) return [invalidValue(path, source, 'exactly one reference subfield must be non-nil')];
  return [
    ...validateIdentity(configMap, place, `${path}.configMap`),
    ...validateRequiredFormat(configMap.namespace, dnsLabelErrors, `${path}.configMap.namespace`),
    ...validateRequiredFormat(configMap.name, dnsSubdomainErrors, `${path}.configMap.name`),
    ...validateRequiredFormat(configMap.kubeletConfigKey, configKeyErrors, `${path}.configMap.kubeletConfigKey`),
  ];
}

export function validateConfigStatus(status: NonNullable<Node['status']['config']>, path: string): FieldError[] {
  return (['assigned', 'active', 'lastKnownGood'] as const).flatMap((field) => {
    const source = status[field];
    return source ? validateConfigSource(source, 'status', `${path}.${field}`) : [];
  });
}

/** The spec names an object, the status one state of it. */
function validateIdentity(configMap: ConfigMapNodeConfigSource, place: Place, path: string): FieldError[] {
  return (['uid', 'resourceVersion'] as const).flatMap((field) => {
    const isSet = Boolean(configMap[field]);
    if (place === 'spec') return isSet ? [forbiddenField(`${path}.${field}`, `${field} must not be set in spec`)] : [];
    return isSet ? [] : [required(`${path}.${field}`)];
  });
}
