import { type FieldError, forbiddenField, invalidTexts, invalidValue, required } from '../../errors/field-error.ts';
import type { PodTemplateSpec, StatefulSet, StatefulSetSpec } from '../../generated/kinds.ts';
import { semanticEqual } from '../../object/semantic-equal.ts';
import { isEnabled } from '../../release/current-release.ts';
import { dnsLabelErrors } from '../../selectors/label-format.ts';
import { validateGivenChoice } from '../choice-validation.ts';
import { validateNonNegatives } from '../field-validation.ts';
import type { KindRules } from '../kind-rules.ts';
import { validateNonNegative } from '../object-meta/object-meta-validation.ts';
import { changedTemplateWarnings } from '../pod-template/changed-template-warnings.ts';
import {
  validateControllerSelector,
  validatePodTemplate,
  validateRunningPodTemplate,
  validateTemplateMetadata,
} from '../pod-template/pod-template-validation.ts';
import { ratcheting } from '../ratcheting.ts';
import { validateClaimSpec } from '../storage/claim-spec-validation.ts';
import { warningsOfClaimSpec } from '../storage/claim-warnings.ts';
import { magnitudeOf, validateAtMostWhole, validateIntOrPercent } from './int-or-percent.ts';
import {
  validateAtMostReplicas,
  validateAvailableReady,
  validateCollisionCount,
} from './replicas-status-validation.ts';

const updateText =
  "updates to statefulset spec for fields other than 'replicas', 'ordinals', 'template', 'updateStrategy', 'revisionHistoryLimit', 'persistentVolumeClaimRetentionPolicy' and 'minReadySeconds' are forbidden";
const immutable = ['selector', 'volumeClaimTemplates', 'serviceName', 'podManagementPolicy'] as const;
const changeable = [
  'replicas',
  'ordinals',
  'template',
  'updateStrategy',
  'revisionHistoryLimit',
  'persistentVolumeClaimRetentionPolicy',
  'minReadySeconds',
] as const;
const historyWarning =
  'spec.revisionHistoryLimit: a negative value retains all historical revisions; a value >= 0 is recommended';
const podPolicies = ['OrderedReady', 'Parallel'];
const retentionPolicies = ['Retain', 'Delete'];

export const statefulSetRules: KindRules<StatefulSet> = {
  nameErrors: dnsLabelErrors,
  countsGenerations: true,
  validate: ({ spec }, old) => [
    ...validatePodManagementPolicy(spec.podManagementPolicy),
    ...validateUpdateStrategy(spec.updateStrategy ?? {}, 'spec.updateStrategy'),
    ...validateRetentionPolicy(spec.persistentVolumeClaimRetentionPolicy, 'spec.persistentVolumeClaimRetentionPolicy'),
    // They never change: what an older release has accepted stays.
    ...(old || !isEnabled('statefulSetTemplatesAreValidated') ? [] : validateClaimTemplates(spec)),
    ...validateNonNegatives(spec, ['replicas', 'minReadySeconds'], 'spec'),
    ...validateNonNegative(spec.ordinals?.start ?? 0, 'spec.ordinals.start'),
    ...(spec.serviceName && !old
      ? invalidTexts('spec.serviceName', spec.serviceName, dnsLabelErrors(spec.serviceName))
      : []),
    ...validateControllerSelector(spec.selector, 'statefulset'),
    ...validateRunningPodTemplate(templateOfPods(spec), spec.selector, 'StatefulSet', (template, path) =>
      validateTemplate(template, old?.spec, path),
    ),
  ],
  validateUpdate: ({ spec }, old) => {
    if (isEnabled('statefulSetErrorsNameTheirField'))
      return immutable
        .filter((name) => !semanticEqual(spec[name], old.spec[name]))
        .map((name) => invalidValue(`spec.${name}`, null, 'field is immutable'));
    const same = { ...spec, ...Object.fromEntries(changeable.map((name) => [name, old.spec[name]])) };
    return semanticEqual(same, old.spec) ? [] : [forbiddenField('spec', updateText)];
  },
  warnings: (statefulSet, old) => [
    ...changedTemplateWarnings(statefulSet, old),
    ...(statefulSet.spec.volumeClaimTemplates ?? []).flatMap(({ spec = {} }, i) =>
      warningsOfClaimSpec(spec, `spec.volumeClaimTemplates[${i}]${old ? '.Spec' : ''}`),
    ),
    ...((statefulSet.spec.revisionHistoryLimit ?? 0) < 0 ? [historyWarning] : []),
  ],
  validateStatusUpdate: ({ status }, old) => {
    const counts = ['readyReplicas', 'currentReplicas', 'updatedReplicas', 'availableReplicas'] as const;
    return [
      ...validateNonNegatives(status, ['replicas', ...counts, 'observedGeneration', 'collisionCount'], 'status'),
      ...validateAtMostReplicas(status, counts),
      ...validateAvailableReady(status, 'status.readyReplicas'),
      ...validateCollisionCount(status, old.status),
    ];
  },
};

/** A template that an older release accepted without validation may stay invalid. */
function validateTemplate(template: PodTemplateSpec, old: StatefulSetSpec | undefined, path: string): FieldError[] {
  if (!isEnabled('statefulSetTemplatesAreValidated')) return ratcheting(validateTemplateMetadata(template, path));
  const findings = validatePodTemplate(template, path);
  const wasInvalid = findings.length > 0 && old && validatePodTemplate(templateOfPods(old), path).length > 0;
  return wasInvalid ? ratcheting(validateTemplateMetadata(template, path)) : findings;
}

function validatePodManagementPolicy(policy: string | undefined): FieldError[] {
  if (!policy) return [required('spec.podManagementPolicy')];
  if (podPolicies.includes(policy)) return [];
  return [invalidValue('spec.podManagementPolicy', policy, `must be '${podPolicies.join("' or '")}'`)];
}

function validateUpdateStrategy(
  { type = '', rollingUpdate }: NonNullable<StatefulSetSpec['updateStrategy']>,
  path: string,
): FieldError[] {
  const at = `${path}.rollingUpdate`;
  const shownRollingUpdate = rollingUpdate
    ? { Partition: rollingUpdate.partition ?? 0, MaxUnavailable: rollingUpdate.maxUnavailable ?? null }
    : null;
  const recreates = type === 'Recreate' && isEnabled('StatefulSetRecreateStrategy');
  switch (recreates ? 'OnDelete' : type) {
    case '':
      return [required(path)];
    case 'OnDelete':
      return rollingUpdate
        ? [invalidValue(at, shownRollingUpdate, "only allowed for updateStrategy 'RollingUpdate'")]
        : [];
    case 'RollingUpdate':
      return [
        ...validateNonNegative(rollingUpdate?.partition ?? 0, `${at}.partition`),
        ...validateMaxUnavailable(rollingUpdate?.maxUnavailable, `${at}.maxUnavailable`),
      ];
    default: {
      const shown = { Type: type, RollingUpdate: shownRollingUpdate };
      const others = isEnabled('StatefulSetRecreateStrategy') ? ", 'OnDelete', or 'Recreate'" : " or 'OnDelete'";
      return ratcheting([invalidValue(path, shown, `must be 'RollingUpdate'${others}`)]);
    }
  }
}

function validateMaxUnavailable(value: number | string | undefined, field: string): FieldError[] {
  if (value === undefined) return [];
  return [
    ...validateIntOrPercent(value, field),
    ...(magnitudeOf(value) === 0 ? [invalidValue(field, value, 'cannot be 0')] : []),
    ...validateAtMostWhole(value, field),
  ];
}

function validateRetentionPolicy(
  policy: StatefulSetSpec['persistentVolumeClaimRetentionPolicy'],
  path: string,
): FieldError[] {
  if (!policy) return [];
  return [
    ...validateGivenChoice(policy.whenDeleted ?? '', retentionPolicies, `${path}.whenDeleted`),
    ...validateGivenChoice(policy.whenScaled ?? '', retentionPolicies, `${path}.whenScaled`),
  ];
}

function validateClaimTemplates({ volumeClaimTemplates = [] }: StatefulSetSpec): FieldError[] {
  return volumeClaimTemplates.flatMap(({ spec = {} }, i) =>
    validateClaimSpec(spec, `spec.volumeClaimTemplates[${i}].spec`),
  );
}

/** The pods of the set have names of their own, and a volume for each claim template, which their containers may mount. */
function templateOfPods({ template, volumeClaimTemplates = [] }: StatefulSetSpec): PodTemplateSpec | undefined {
  if (!template?.spec) return template;
  const claimNames = new Set(volumeClaimTemplates.map(({ metadata }) => metadata?.name ?? ''));
  const claimed = [...claimNames].map((name) => ({ name, persistentVolumeClaim: { claimName: name } }));
  const own = (template.spec.volumes ?? []).filter(({ name }) => !claimNames.has(name));
  const { hostname: _, subdomain: __, ...spec } = template.spec;
  return { ...template, spec: { ...spec, volumes: [...claimed, ...own] } };
}
