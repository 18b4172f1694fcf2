import type { FieldError } from '../../errors/field-error.ts';
import { invalidTexts, invalidValue, required, tooMany } from '../../errors/field-error.ts';
import type { CounterSet, Device, DeviceCounterConsumption, ResourceSliceSpec } from '../../generated/resource-v1.ts';
import { isEnabled } from '../../release/current-release.ts';
import { dnsLabelErrors } from '../../selectors/label-format.ts';
import { validateRequiredFormat } from '../field-validation.ts';
import { validateEntries, validateSet } from './bounded-list-validation.ts';

const setCountMax = 8;
const consumptionCountMax = 2;
/** Of one set or consumption; in older versions, of a slice's sets or a device's consumptions together. */
const counterCountMax = 32;
const consumedPerSliceMax = 1024;
const nameLengthMax = 63;

type Counting = Pick<CounterSet, 'counters'>;

/** The counter sets of a slice of partitionable devices. */
export function validateSharedCounters({ sharedCounters = [], devices }: ResourceSliceSpec): FieldError[] {
  const consumed = (devices ?? []).flatMap(({ consumesCounters = [] }) => consumesCounters);
  return [
    ...validateTotal(consumed, consumedPerSliceMax, 'counters in devices', 'spec.devices'),
    ...validateTotal(sharedCounters, counterCountMax, 'shared counters', 'spec.sharedCounters'),
    ...validateSet(sharedCounters, bound(setCountMax), 'spec.sharedCounters', 'name', (set, at) => [
      ...validateRequiredFormat(set.name, dnsLabelErrors, `${at}.name`),
      ...validateCounters(set, `${at}.counters`),
    ]),
  ];
}

export function validateConsumedCounters(
  { consumesCounters = [] }: Device,
  { sharedCounters = [] }: ResourceSliceSpec,
  at: string,
): FieldError[] {
  const path = `${at}.consumesCounters`;
  const errors = validateSet(consumesCounters, bound(consumptionCountMax), path, 'counterSet', (one, where) => [
    ...validateRequiredFormat(one.counterSet, dnsLabelErrors, `${where}.counterSet`),
    ...validateCounters(one, `${where}.counters`),
  ]);
  if (isEnabled('counterSetsHaveOwnSlices')) return errors;
  // A slice with more sets is invalid anyway.
  const sets = sharedCounters.slice(0, counterCountMax);
  return [
    ...errors,
    ...validateTotal(consumesCounters, counterCountMax, 'counters', at),
    ...consumesCounters.flatMap((one, i) => validateDefined(one, sets, `${path}[${i}]`)),
  ];
}

function validateDefined(
  { counterSet, counters }: DeviceCounterConsumption,
  sets: readonly CounterSet[],
  at: string,
): FieldError[] {
  const text = (noun: string) => `must reference a ${noun} defined in the ResourceSlice sharedCounters`;
  const set = sets.find(({ name }) => name === counterSet);
  if (!set) return [invalidValue(`${at}.counterSet`, counterSet, text('counterSet'))];
  return Object.keys(counters ?? {})
    .filter((name) => !Object.hasOwn(set.counters ?? {}, name))
    .map((name) => invalidValue(`${at}.counters`, name, text('counter')));
}

function validateCounters({ counters }: Counting, path: string): FieldError[] {
  const count = Object.keys(counters ?? {}).length;
  if (count === 0) return [required(path)];
  if (count > bound(counterCountMax)) return [tooMany(path, count, counterCountMax)];
  return validateEntries(counters ?? {}, nameLengthMax, path, (name, at) =>
    invalidTexts(at, name, dnsLabelErrors(name)),
  );
}

function validateTotal(all: readonly Counting[], totalMax: number, noun: string, field: string): FieldError[] {
  if (isEnabled('counterSetsHaveOwnSlices')) return [];
  const total = all.reduce((sum, { counters }) => sum + Object.keys(counters ?? {}).length, 0);
  return total > totalMax
    ? [invalidValue(field, total, `the total number of ${noun} must not exceed ${totalMax}`)]
    : [];
}

function bound(countMax: number): number {
  return isEnabled('counterSetsHaveOwnSlices') ? countMax : Number.POSITIVE_INFINITY;
}
