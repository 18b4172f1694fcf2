import type { FieldError } from '../../errors/field-error.ts';
import { forbiddenField, invalidValue, required } from '../../errors/field-error.ts';
import type { CapacityRequestPolicyRange, Device, DeviceCapacity } from '../../generated/resource-v1.ts';
import { Quantity } from '../../quantity/quantity.ts';
import { validateSet } from './bounded-list-validation.ts';

const valueCountMax = 10;

/** Which amounts a claim may take of a shared device's capacity. */
export function validateRequestPolicy(
  { value, requestPolicy }: DeviceCapacity,
  device: Device,
  path: string,
): FieldError[] {
  if (!requestPolicy) return [];
  if (!device.allowMultipleAllocations) return [forbiddenField(path, 'allowMultipleAllocations must be true')];
  const { validValues, validRange } = requestPolicy;
  if (!validValues && !validRange) return [];
  if (validValues && validRange)
    return [
      forbiddenField(
        path,
        'exactly one policy can be specified, cannot specify "validValues" and "validRange" at the same time',
      ),
    ];
  const choice = validRange ? 'validRange' : 'validValues';
  if (requestPolicy.default === undefined) return [required(`${path}.default`, `required when ${choice} is defined`)];
  const [preset, capacity, at] = [amount(requestPolicy.default), amount(value), `${path}.${choice}`];
  return validRange
    ? validateRange(validRange, preset, capacity, at)
    : validateValues((validValues ?? []).map(amount), preset, capacity, at);
}

function validateValues(values: readonly Quantity[], preset: Quantity, capacity: Quantity, path: string): FieldError[] {
  return [
    ...values.flatMap((value, i) =>
      value.compare(values[i - 1] ?? value) < 0
        ? [invalidValue(`${path}[${i}]`, `${value}`, 'values must be sorted in ascending order')]
        : [],
    ),
    ...validateSet(values, valueCountMax, path, { of: (value) => `${whole(value)}` }, (value, at) =>
      atMost(value, capacity, 'option is larger than capacity value', at),
    ),
    ...(values.some((value) => value.equals(preset))
      ? []
      : [invalidValue(path, `${preset}`, 'default value is not valid according to the requestPolicy')]),
  ];
}

function validateRange(
  range: CapacityRequestPolicyRange,
  preset: Quantity,
  capacity: Quantity,
  path: string,
): FieldError[] {
  const [min, max, step] = [range.min, range.max, range.step].map((text) => Quantity.tryParse(text ?? ''));
  if (!min) return [required(`${path}.min`, 'required when validRange is defined')];
  const errors = atMost(min, capacity, 'min is larger than capacity value', `${path}.min`);
  if (preset.compare(min) < 0)
    errors.push(invalidValue(`${path}.min`, `${preset}`, `default is less than min: ${min}`));
  if (max)
    errors.push(
      ...atMost(min, max, 'min is larger than max', `${path}.max`),
      ...atMost(max, capacity, 'max is larger than capacity value', `${path}.max`),
      ...atMost(preset, max, 'default is more than max', `${path}.max`),
    );
  if (!step) return errors;
  const second = min.add(step);
  if (second.compare(capacity) > 0)
    errors.push(
      invalidValue(`${path}.step`, `${step}`, `one step ${second} is larger than capacity value: ${capacity}`),
    );
  const offStep = (max ? [preset, max] : [preset]).filter((value) => (whole(value) - whole(min)) % whole(step) !== 0);
  const text = `value is not a multiple of a given step (${step}) from (${min})`;
  return [...errors, ...offStep.map((value) => invalidValue(`${path}.step`, `${value}`, text))];
}

function atMost(value: Quantity, limit: Quantity, text: string, field: string): FieldError[] {
  return value.compare(limit) > 0 ? [invalidValue(field, `${value}`, `${text}: ${limit}`)] : [];
}

function amount(text: string | undefined): Quantity {
  return Quantity.tryParse(text ?? '') ?? Quantity.zero;
}

function whole(value: Quantity): number {
  return Math.ceil(value.toFloat());
}
