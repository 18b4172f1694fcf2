import {
  duplicateValue,
  type FieldError,
  forbiddenField,
  internalField,
  invalidTexts,
  invalidValue,
} from '../../errors/field-error.ts';
import type { Node, Taint } from '../../generated/kinds.ts';
import { isEnabled } from '../../release/current-release.ts';
import { labelValueErrors, qualifiedNameErrors } from '../../selectors/label-format.ts';
import { validateChoice } from '../choice-validation.ts';
import { checkEach } from '../field-validation.ts';
import type { KindRules } from '../kind-rules.ts';
import { taintEffects } from '../pod/toleration-validation.ts';
import { ratcheting } from '../ratcheting.ts';
import { repeatsIn } from '../repeats.ts';
import { validateAmount } from '../resource-amounts/resource-amounts-validation.ts';
import { isDualStack, validateCidr, validateNetwork } from '../service/ip-validation.ts';
import { cidrWarnings, standardCidr, validateLegacyCidr } from '../service/legacy-ip-fields.ts';
import { validateConfigSource, validateConfigStatus } from './node-config-validation.ts';

export const nodeRules: KindRules<Node> = {
  keepsStatusOnCreate: true,
  prepareForCreate: ({ spec, status }) => {
    delete spec.configSource;
    delete status.config;
  },
  prepareForUpdate: ({ spec }, { spec: old }) => {
    if (!old.configSource) delete spec.configSource;
  },
  prepareForStatusUpdate: ({ status }, old) => {
    if (status.config && !old.status.config) delete status.config;
  },
  validate: (node) => [
    // Upstream looks for taints under the metadata.
    ...validateTaints(node.spec.taints ?? [], 'metadata.taints'),
    ...validateAmounts(node),
    ...validateSwap(node),
    ...validateDeclaredFeatures(node),
    ...validatePodCidrs(node.spec.podCIDRs ?? []),
  ],
  validateUpdate: validateNodeUpdate,
  validateStatusUpdate: (node, old) => [
    ...validateAmounts(node),
    ...validateDeclaredFeatures(node),
    ...validateNodeUpdate(node, old),
  ],
  warnings: ({ spec }) => [
    ...(spec.configSource ? ['spec.configSource: the feature is removed'] : []),
    ...(spec.externalID ? ['spec.externalID: this field is deprecated, and is unused by Kubernetes'] : []),
    ...checkEach(spec.podCIDRs, 'spec.podCIDRs', cidrWarnings),
  ],
};

function validateNodeUpdate({ spec, status }: Node, { spec: old }: Node): FieldError[] {
  const addresses = (status?.addresses ?? []).map(({ type = '', address = '' }) => ({ Type: type, Address: address }));
  const repeats = repeatsIn(addresses, (address) => JSON.stringify(address));
  const findings = [...repeats].map((i) => duplicateValue(`status.addresses[${i}]`, addresses[i]));
  const isDeclarative = isEnabled('nodeSetOnceErrorsAreDeclarative');
  const before = old.podCIDRs ?? (old.podCIDR ? [old.podCIDR] : []);
  const now = spec.podCIDRs ?? (spec.podCIDR ? [spec.podCIDR] : []);
  if (before.length > 0 && JSON.stringify(before) !== JSON.stringify(now)) {
    findings.push(
      now.length === 0 && isDeclarative
        ? setOnceError('spec.podCIDRs', 'cleared')
        : changeError('spec.podCIDRs', 'podCIDR'),
    );
  }
  if (old.providerID && spec.providerID !== old.providerID) {
    findings.push(
      isDeclarative
        ? setOnceError('spec.providerID', spec.providerID ? 'modified' : 'cleared')
        : changeError('spec.providerID', 'providerID'),
    );
  }
  if (spec.configSource) findings.push(...validateConfigSource(spec.configSource, 'spec', 'spec.configSource'));
  if (status?.config) findings.push(...validateConfigStatus(status.config, 'status.config'));
  if ((spec.externalID ?? '') !== (old.externalID ?? '')) {
    findings.push(forbiddenField('spec.externalID', 'may not be updated'));
  }
  return findings;
}

function validateDeclaredFeatures({ status }: Node): FieldError[] {
  const features = status?.declaredFeatures ?? [];
  const form =
    "must start with an UpperCamelCase segment, with subsequent segments separated by '/' (e.g., MyFeature or MyFeature/mySubFeature), and contain only alphanumeric characters and slashes";
  const findings = checkEach(features, 'status.declaredFeatures', (name, at, i) => {
    const before = features[i - 1] ?? '';
    const isWellFormed = /^[A-Z][a-zA-Z\d]*(\/[a-zA-Z][a-zA-Z\d]*)*$/.test(name);
    const problem = name.length > 253 ? 'must be no more than 253 characters' : !isWellFormed && form;
    return [
      ...(i > 0 && name === before ? [duplicateValue(at, name)] : []),
      ...(name < before ? [invalidValue(at, name, 'list must be sorted alphabetically')] : []),
      ...(problem ? [invalidValue(at, name, `invalid feature name ${JSON.stringify(name)}: ${problem}`)] : []),
    ];
  });
  return ratcheting(findings);
}

function changeError(field: string, name: string): FieldError {
  return forbiddenField(field, `node updates may not change ${name} except from "" to valid`);
}

function setOnceError(field: string, change: 'cleared' | 'modified'): FieldError {
  return invalidValue(field, null, `field cannot be ${change} once set`);
}

function validateAmounts({ status }: Node): FieldError[] {
  return (['capacity', 'allocatable'] as const).flatMap((list) =>
    Object.entries(status?.[list] ?? {}).flatMap(([name, text]) =>
      validateAmount(name, text, `status.${list}.${name}`),
    ),
  );
}

/** At most one range of each family. */
function validatePodCidrs(cidrs: readonly string[]): FieldError[] {
  const field = 'spec.podCIDRs';
  const findings = checkEach(cidrs, field, (cidr, at) => validateLegacyCidr(cidr, at, validateNetwork));
  if (cidrs.length < 2) return findings;
  const unreadable = cidrs.findIndex((cidr) => validateCidr(standardCidr(cidr), field).length > 0);
  if (unreadable >= 0) {
    const cause = `invalid CIDR[${unreadable}]: <nil> (invalid CIDR address: ${cidrs[unreadable]})`;
    findings.push(internalField(field, `invalid PodCIDRs. failed to check with dual stack with error:${cause}`));
  }
  if (unreadable < 0 && cidrs.length === 2 && isDualStack(cidrs)) return findings;
  return [...findings, invalidValue(field, cidrs, 'may specify no more than one CIDR for each IP family')];
}

function validateSwap({ status }: Node): FieldError[] {
  const capacity = status?.nodeInfo?.swap?.capacity;
  if (capacity === undefined || capacity > 0) return [];
  return ratcheting([invalidValue('metadata.nodeSwapStatus.capacity', capacity, 'must be greater than zero')]);
}

function validateTaints(taints: readonly Taint[], path: string): FieldError[] {
  const seen = new Set<string>();
  return checkEach(taints, path, ({ key = '', value = '', effect = '', timeAdded = null }, at) => {
    const findings = invalidTexts(`${at}.key`, key, qualifiedNameErrors(key));
    const texts = labelValueErrors(value);
    if (texts.length > 0) findings.push(invalidValue(`${at}.value`, value, texts.join(';')));
    findings.push(...validateChoice(effect, taintEffects, `${at}.effect`));
    if (seen.has(`${effect}/${key}`)) {
      findings.push(
        duplicateValue(
          at,
          { Key: key, Value: value, Effect: effect, TimeAdded: timeAdded },
          'taints must be unique by key and effect pair',
        ),
      );
    }
    seen.add(`${effect}/${key}`);
    return findings;
  });
}
