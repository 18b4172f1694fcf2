import { duplicateValue, type FieldError, invalidValue, notSupported, required } from '../../errors/field-error.ts';
import type { CSIDriver } from '../../generated/kinds.ts';
import type { TokenRequest } from '../../generated/storage-v1.ts';
import { deepEqual } from '../../object/deep-equal.ts';
import { isEnabled } from '../../release/current-release.ts';
import { validateGivenChoice } from '../choice-validation.ts';
import { checkEach } from '../field-validation.ts';
import type { KindRules } from '../kind-rules.ts';
import { validateImmutable } from '../object-meta/object-meta-validation.ts';
import { validateTokenLifetime } from '../pod/projected-volume-validation.ts';
import { ratcheting } from '../ratcheting.ts';
import { repeatsIn } from '../repeats.ts';

const groupPolicies = ['File', 'None', 'ReadWriteOnceWithFSType'];
const lifecycleModes = ['Persistent', 'Ephemeral'];
const updatePeriodSecondsMin = 10;

export const csiDriverRules: KindRules<CSIDriver> = {
  allowsUnconditionalUpdate: false,
  prepareForUpdate: ({ spec, metadata }, old) => {
    if (!deepEqual(spec, old.spec)) metadata.generation = (old.metadata.generation ?? 0) + 1;
  },
  validate: ({ spec }) => {
    const period = spec.nodeAllocatableUpdatePeriodSeconds;
    return [
      ...(spec.attachRequired === undefined ? [required(attachRequiredPath())] : []),
      ...(spec.podInfoOnMount === undefined ? [required('spec.podInfoOnMount')] : []),
      ...(spec.storageCapacity === undefined ? [required('spec.storageCapacity')] : []),
      ...validateGivenChoice(spec.fsGroupPolicy, groupPolicies, 'spec.fsGroupPolicy'),
      ...validateTokenRequests(spec.tokenRequests ?? [], 'spec.tokenRequests'),
      ...(spec.volumeLifecycleModes ?? [])
        .filter((mode) => !lifecycleModes.includes(mode))
        .map((mode) => notSupported('spec.volumeLifecycleModes', mode, lifecycleModes)),
      ...(spec.seLinuxMount === undefined ? [required('spec.seLinuxMount')] : []),
      ...validateTokenInSecrets(spec),
      ...(period !== undefined && period < updatePeriodSecondsMin
        ? [
            invalidValue(
              'spec.nodeAllocatableUpdatePeriodSeconds',
              period,
              `must be greater than or equal to ${updatePeriodSecondsMin} seconds`,
            ),
          ]
        : []),
    ];
  },
  warnings: tokenWarnings,
  validateUpdate: ({ spec }, old) => [
    ...validateImmutable(spec.attachRequired, old.spec.attachRequired, attachRequiredPath()),
    ...validateImmutable(spec.volumeLifecycleModes, old.spec.volumeLifecycleModes, 'spec.volumeLifecycleModes'),
  ],
};

function attachRequiredPath(): string {
  return isEnabled('csiDriverErrorsNameAttachRequired') ? 'spec.attachRequired' : 'spec.attachedRequired';
}

function validateTokenInSecrets({
  serviceAccountTokenInSecrets: inSecrets,
  tokenRequests,
}: CSIDriver['spec']): FieldError[] {
  if (inSecrets === undefined || tokenRequests?.length || !isEnabled('csiDriversValidateTokenInSecrets')) return [];
  const text = 'serviceAccountTokenInSecrets is set but no tokenRequests are specified';
  return ratcheting([invalidValue('spec.serviceAccountTokenInSecrets', inSecrets, text)]);
}

function tokenWarnings({ spec }: CSIDriver, old: CSIDriver | undefined): string[] {
  if (!isEnabled('csiDriversValidateTokenInSecrets') || !isEnabled('CSIServiceAccountTokenSecrets')) return [];
  const hasNewTokens = spec.tokenRequests?.length && !deepEqual(spec.tokenRequests, old?.spec.tokenRequests);
  if (!hasNewTokens || spec.serviceAccountTokenInSecrets !== undefined) return [];
  return [
    'spec.serviceAccountTokenInSecrets is unset; if supported by this CSI driver, set to true to prevent possible logging of tokens in volume attributes',
  ];
}

function validateTokenRequests(requests: readonly TokenRequest[], path: string): FieldError[] {
  const repeats = repeatsIn(requests, ({ audience = '' }) => audience);
  return checkEach(requests, path, ({ audience = '', expirationSeconds }, at, i) =>
    repeats.has(i)
      ? [duplicateValue(`${at}.audience`, audience)]
      : validateTokenLifetime(expirationSeconds, `${at}.expirationSeconds`),
  );
}
