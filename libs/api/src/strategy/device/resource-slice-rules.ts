import { type FieldError, invalidTexts, invalidValue, tooLong, tooMany } from '../../errors/field-error.ts';
import type { DeviceTaintRule, ResourceSlice } from '../../generated/kinds.ts';
import type {
  Device,
  DeviceAttribute,
  DeviceTaint,
  ResourcePool,
  ResourceSliceSpec,
} from '../../generated/resource-v1.ts';
import { deepEqual } from '../../object/deep-equal.ts';
import { isEnabled } from '../../release/current-release.ts';
import { dnsLabelErrors, labelValueErrors, qualifiedNameErrors } from '../../selectors/label-format.ts';
import { validateChoice } from '../choice-validation.ts';
import { validateConditions } from '../condition/condition-validation.ts';
import { internalValue } from '../internal-value/internal-value.ts';
import type { KindRules } from '../kind-rules.ts';
import { validateImmutable } from '../object-meta/object-meta-validation.ts';
import { keepMetadata } from '../object-meta/status-metadata.ts';
import { ratcheting } from '../ratcheting.ts';
import { validateEntries, validateList, validateSet } from './bounded-list-validation.ts';
import { validateConsumedCounters, validateSharedCounters } from './counter-validation.ts';
import {
  deviceTaintEffects,
  missingPart,
  validateAttributeName,
  validateDriverName,
  validatePoolName,
} from './device-format.ts';
import { validateDeviceNodes, validateSliceNodes } from './device-nodes-validation.ts';
import { validateBindingConditions } from './device-status-validation.ts';
import { validateListAttributes } from './list-attribute-validation.ts';
import { validateRequestPolicy } from './request-policy-validation.ts';

const deviceCountMax = 128;
/** Of devices with taints or counters, which cost more. */
const heavyDeviceCountMax = 64;
const attributeCountMax = 32;
const attributeLengthMax = 64;
const taintCountMax = 16;
const attributeNameLengthMax = 96;
const semanticVersion =
  /^(0|[1-9]\d*)\.(0|[1-9]\d*)\.(0|[1-9]\d*)(-(0|[1-9]\d*|\d*[a-zA-Z-][0-9a-zA-Z-]*)(\.(0|[1-9]\d*|\d*[a-zA-Z-][0-9a-zA-Z-]*))*)?(\+[0-9a-zA-Z-]+(\.[0-9a-zA-Z-]+)*)?$/;

export const resourceSliceRules: KindRules<ResourceSlice> = {
  countsGenerations: true,
  countsDroppedFields: true,
  prepareForCreate: ({ spec }, { now }) => {
    for (const { taints } of spec.devices ?? []) dateTaints(taints, now);
  },
  prepareForUpdate: ({ spec }, old, { now }) => {
    const before = Map.groupBy(old.spec.devices ?? [], ({ name }) => name);
    for (const { name, taints } of spec.devices ?? []) dateTaints(taints, now, before.get(name)?.[0]?.taints);
  },
  validate: ({ spec }, old) => [
    ...validateDriverName(spec.driver, 'spec.driver'),
    ...validatePool(spec.pool, 'spec.pool'),
    ...(old ? validateUnchanged(spec, old.spec) : []),
    ...validateSliceNodes(spec),
    ...ratcheting([...validateContents(spec), ...validateDevices(spec, old?.spec), ...validateSharedCounters(spec)]),
    ...validateListAttributes(spec, old?.spec, validateAttribute),
  ],
};

const ruleConditionsMax = 8;

export const deviceTaintRuleRules: KindRules<DeviceTaintRule> = {
  countsGenerations: true,
  prepareForCreate: ({ spec }, { now }) => dateTaints(spec.taint && [spec.taint], now),
  prepareForUpdate: ({ spec }, old, { now }) => {
    const [taint, before] = [spec.taint, old.spec.taint];
    // Toleration periods start again with a new effect, unless the client sets a time itself.
    const restarts = taint?.effect !== before?.effect && taint?.timeAdded === before?.timeAdded;
    if (taint && restarts && isEnabled('deviceTaintRulesAreStable')) taint.timeAdded = now;
    dateTaints(taint && [taint], now, before && [before]);
  },
  prepareForStatusUpdate: (rule, old) => {
    if (isEnabled('deviceTaintRulesAreStable')) keepMetadata(rule, old);
  },
  validateStatusUpdate: ({ status: { conditions = [] } }) => {
    if (!isEnabled('deviceTaintRulesAreStable')) return [];
    if (conditions.length <= ruleConditionsMax) return validateConditions(conditions, 'status.conditions');
    return [tooMany('status.conditions', conditions.length, ruleConditionsMax)];
  },
  warnings: ({ spec }) =>
    isEnabled('emptyDeviceSelectorsGetAWarning') && deepEqual(spec.deviceSelector, {})
      ? ['spec.deviceSelector: an empty selector matches every device from every driver in the cluster']
      : [],
  validate: ({ spec }, old) => {
    const { driver, pool, device } = spec.deviceSelector ?? {};
    return [
      ...(driver === undefined ? [] : validateDriverName(driver, 'spec.deviceSelector.driver')),
      ...(pool === undefined ? [] : validatePoolName(pool, 'spec.deviceSelector.pool')),
      ...(device === undefined ? [] : invalidTexts('spec.deviceSelector.device', device, dnsLabelErrors(device))),
      ...validateTaint(spec.taint ?? ({} as DeviceTaint), 'spec.taint', old?.spec.taint),
    ];
  },
};

/** A taint says since when it is there. */
function dateTaints(taints: DeviceTaint[] | undefined, now: string, old: readonly DeviceTaint[] = []): void {
  for (const taint of taints ?? []) {
    const before = old.find(({ key, effect }) => key === taint.key && effect === taint.effect);
    taint.timeAdded ??= before?.timeAdded ?? now;
  }
}

function validatePool(pool: ResourcePool | undefined, path: string): FieldError[] {
  const { name, resourceSliceCount = 0, generation = 0 } = pool ?? {};
  return [
    ...validatePoolName(name, `${path}.name`),
    ...(resourceSliceCount > 0
      ? []
      : [invalidValue(`${path}.resourceSliceCount`, resourceSliceCount, 'must be greater than zero')]),
    ...(generation < 0
      ? [invalidValue(`${path}.generation`, generation, 'must be greater than or equal to zero')]
      : []),
  ];
}

function validateUnchanged(spec: ResourceSliceSpec, old: ResourceSliceSpec): FieldError[] {
  return [
    ...validateImmutable(spec.pool?.name, old.pool?.name, 'spec.pool.name'),
    ...validateImmutable(spec.driver, old.driver, 'spec.driver'),
    ...validateImmutable(spec.nodeName, old.nodeName, 'spec.nodeName'),
  ];
}

function validateContents({ sharedCounters, devices }: ResourceSliceSpec): FieldError[] {
  if (!sharedCounters || !devices || !isEnabled('counterSetsHaveOwnSlices')) return [];
  return [invalidValue('spec', '', 'only one of `sharedCounters` or `devices` is allowed')];
}

function validateDevices(spec: ResourceSliceSpec, old: ResourceSliceSpec | undefined): FieldError[] {
  const devices = spec.devices ?? [];
  const heavy =
    isEnabled('counterSetsHaveOwnSlices') &&
    devices.some(({ taints, consumesCounters }) => taints?.length || consumesCounters?.length);
  const countMax = heavy ? heavyDeviceCountMax : deviceCountMax;
  return validateSet(devices, countMax, 'spec.devices', 'name', (device, at) => [
    ...validateDevice(
      device,
      old?.devices?.find(({ name }) => name === device.name),
      at,
    ),
    ...validateConsumedCounters(device, spec, at),
    ...validateDeviceNodes(device, spec, at),
    ...validateBindingConditions(device, at),
  ]);
}

function validateDevice(device: Device, old: Device | undefined, at: string): FieldError[] {
  const { name = '', attributes = {}, capacity = {}, taints = [] } = device;
  const count = Object.keys(attributes).length + Object.keys(capacity).length;
  const text = `the total number of attributes and capacities must not exceed ${attributeCountMax}`;
  return [
    ...invalidTexts(`${at}.name`, name, dnsLabelErrors(name)),
    ...(count > attributeCountMax ? [invalidValue(at, count, text)] : []),
    ...validateEntries(
      attributes,
      attributeNameLengthMax,
      `${at}.attributes`,
      validateAttributeName,
      validateAttribute,
    ),
    ...validateEntries(capacity, attributeNameLengthMax, `${at}.capacity`, validateAttributeName, (one, where) =>
      validateRequestPolicy(one, device, `${where}.requestPolicy`),
    ),
    ...(old && deepEqual(old.taints, device.taints)
      ? []
      : validateList(taints, taintCountMax, `${at}.taints`, (taint, where) => validateTaint(taint, where, undefined))),
  ];
}

function validateAttribute(attribute: DeviceAttribute, at: string): FieldError[] {
  const { string, version } = attribute;
  const given = Object.values(attribute).filter((value) => value !== undefined).length;
  const findings: FieldError[] = [];
  if (string !== undefined && string.length > attributeLengthMax) {
    findings.push(tooLong(`${at}.string`, attributeLengthMax));
  }
  if (version !== undefined && !semanticVersion.test(version)) {
    const text = 'must be a string compatible with semver.org spec 2.0.0';
    findings.push(invalidValue(`${at}.version`, version, text));
  }
  if (version !== undefined && version.length > attributeLengthMax) {
    findings.push(tooLong(`${at}.version`, attributeLengthMax));
  }
  if (given === 1) return findings;
  const text = 'exactly one value must be specified';
  return [
    ...findings,
    given === 0
      ? missingPart(at, text)
      : invalidValue(at, internalValue('resource.v1.DeviceAttribute', attribute), text),
  ];
}

function validateTaint(taint: DeviceTaint, at: string, old: DeviceTaint | undefined): FieldError[] {
  const { key = '', value = '', effect = '' } = taint;
  const findings = [
    ...invalidTexts(`${at}.key`, key, qualifiedNameErrors(key)),
    ...invalidTexts(`${at}.value`, value, labelValueErrors(value)),
  ];
  if (old?.effect === effect) return findings;
  return [...findings, ...validateChoice(effect, deviceTaintEffects(), `${at}.effect`)];
}
