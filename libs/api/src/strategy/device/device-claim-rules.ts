import { type FieldError, forbiddenField, invalidTexts, required } from '../../errors/field-error.ts';
import type { DeviceClass, ResourceClaim, ResourceClaimTemplate } from '../../generated/kinds.ts';
import type { AllocationResult, ResourceClaimConsumerReference } from '../../generated/resource-v1.ts';
import { canonicalJson } from '../../object/canonical-json.ts';
import { deepEqual } from '../../object/deep-equal.ts';
import { isEnabled } from '../../release/current-release.ts';
import { validateChoice } from '../choice-validation.ts';
import { validateImmutableObject } from '../internal-value/internal-value.ts';
import type { KindRules } from '../kind-rules.ts';
import { keepMetadata } from '../object-meta/status-metadata.ts';
import { validateNodeSelector } from '../pod/node-selector-validation.ts';
import { isExtendedResource } from '../resource-amounts/resource-names.ts';
import { validateTemplateMeta } from '../storage/claim-template-validation.ts';
import { validateList, validateSet } from './bounded-list-validation.ts';
import {
  requestNamesOf,
  validateConfiguration,
  validateDeviceClaim,
  validateReferences,
  validateRequestReference,
  validateSelectors,
} from './device-claim-validation.ts';
import {
  deviceIdentity,
  validateBindingConditions,
  validateDeviceStatuses,
  validateIdentity,
} from './device-status-validation.ts';

const configCountMax = 32;
const consumerCountMax = 256;
const resultCountMax = 32;

export const resourceClaimRules: KindRules<ResourceClaim> = {
  validate: ({ spec }, old) =>
    skipsSpec(spec, old?.spec) ? [] : validateDeviceClaim(spec.devices ?? {}, 'spec.devices'),
  validateUpdate: ({ spec }, old) => validateImmutableObject('resource.v1.ResourceClaimSpec', spec, old.spec, 'spec'),
  // A shareID makes another device of a result, even if its feature gate then drops it.
  dropDisabled: (claim, old) => {
    if (old && isEnabled('disabledShareIdsDeallocateDevices')) dropDeallocatedDevices(claim, old);
  },
  prepareForStatusUpdate: (claim, old) => {
    keepMetadata(claim, old);
    dropDeallocatedDevices(claim, old);
  },
  validateStatusUpdate: (claim, old) => [
    ...validateSet(claim.status.reservedFor ?? [], consumerCountMax, 'status.reservedFor', 'uid', validateConsumer),
    ...validateDeviceStatuses(claim.status.devices ?? [], claim.status.allocation, 'status.devices'),
    ...validateReservation(claim, old),
    ...validateAllocation(claim, old.status.allocation),
  ],
};

export const resourceClaimTemplateRules: KindRules<ResourceClaimTemplate> = {
  validate: ({ spec }, old) =>
    skipsSpec(spec, old?.spec)
      ? []
      : [
          ...validateTemplateMeta(spec.metadata, 'spec.metadata'),
          ...validateDeviceClaim(spec.spec?.devices ?? {}, 'spec.spec.devices'),
        ],
  validateUpdate: ({ spec }, old) =>
    validateImmutableObject('resource.v1.ResourceClaimTemplateSpec', spec, old.spec, 'spec'),
};

export const deviceClassRules: KindRules<DeviceClass> = {
  countsGenerations: true,
  validate: ({ spec }) => {
    const { extendedResourceName: resource } = spec;
    return [
      ...validateSelectors(spec.selectors ?? [], 'spec.selectors'),
      ...validateList(spec.config ?? [], configCountMax, 'spec.config', validateConfiguration),
      ...(resource !== undefined && !isExtendedResource(resource)
        ? invalidTexts('spec.extendedResourceName', resource, ['must be a valid extended resource name'])
        : []),
    ];
  },
};

/** Older versions also report what is wrong with a changed spec, which is immutable. */
function skipsSpec(spec: object, old: object | undefined): boolean {
  return old !== undefined && (isEnabled('deviceErrorsAreDeclarative') || deepEqual(spec, old));
}

/** What was told of devices that the claim gives back has no meaning any more. */
function dropDeallocatedDevices({ status }: ResourceClaim, { status: old }: ResourceClaim): void {
  const devicesOf = (allocation: AllocationResult | undefined) =>
    new Set(allocation?.devices?.results?.map(deviceIdentity));
  const [before, after] = [devicesOf(old.allocation), devicesOf(status.allocation)];
  const isKept = (text: string) => !before.has(text) || after.has(text);
  const kept = status.devices?.filter((device) => isKept(deviceIdentity(device)));
  if (kept === undefined || kept.length === status.devices?.length) return;
  if (kept.length > 0) status.devices = kept;
  else delete status.devices;
}

function validateConsumer(consumer: ResourceClaimConsumerReference, at: string): FieldError[] {
  return (['resource', 'name', 'uid'] as const).flatMap((name) => (consumer[name] ? [] : [required(`${at}.${name}`)]));
}

/** A claim is reserved once it is allocated; one that is on its way out is reserved for nobody new. */
function validateReservation({ metadata, status }: ResourceClaim, { status: old }: ResourceClaim): FieldError[] {
  const consumers = status.reservedFor ?? [];
  const field = 'status.reservedFor';
  if (consumers.length === 0) return [];
  if (!status.allocation) return [forbiddenField(field, 'may not be specified when `allocated` is not set')];
  const before = new Set(old.reservedFor?.map(canonicalJson));
  const added = consumers.some((consumer) => !before.has(canonicalJson(consumer)));
  if (!metadata.deletionTimestamp || !added) return [];
  const text = 'new entries may not be added while `deallocationRequested` or `deletionTimestamp` are set';
  return [forbiddenField(field, text)];
}

function validateAllocation({ spec, status }: ResourceClaim, old: AllocationResult | undefined): FieldError[] {
  const { allocation } = status;
  if (!allocation) return [];
  if (old) return validateImmutableObject('resource.v1.AllocationResult', allocation, old, 'status.allocation');
  const names = requestNamesOf(spec.devices ?? {});
  const path = 'status.allocation.devices';
  return [
    ...validateList(allocation.devices?.results ?? [], resultCountMax, `${path}.results`, (result, at) => [
      ...validateRequestReference(result.request ?? '', names, `${at}.request`),
      ...validateIdentity(result, at),
      ...validateBindingConditions(result, at),
    ]),
    ...validateList(allocation.devices?.config ?? [], 2 * configCountMax, `${path}.config`, (config, at) => [
      ...validateChoice(config.source, ['FromClaim', 'FromClass'], `${at}.source`),
      ...validateReferences(config.requests ?? [], names, `${at}.requests`),
      ...validateConfiguration(config, at),
    ]),
    ...(allocation.nodeSelector ? validateNodeSelector(allocation.nodeSelector, 'status.allocation.nodeSelector') : []),
  ];
}
