import { type FieldError, invalidValue, tooMany } from '../../errors/field-error.ts';
import type { Device, DeviceAttribute, ResourceSliceSpec } from '../../generated/resource-v1.ts';
import { deepEqual } from '../../object/deep-equal.ts';

type ValidateScalar = (attribute: DeviceAttribute, at: string) => FieldError[];

const deviceCountMax = 64;
const valueCountMax = 48;
const types = ['bool', 'int', 'string', 'version'] as const;

/** Unchanged attributes pass: data of earlier releases has them unchecked. */
export function validateListAttributes(
  spec: ResourceSliceSpec,
  old: ResourceSliceSpec | undefined,
  validateScalar: ValidateScalar,
): FieldError[] {
  const devices = spec.devices ?? [];
  if (!devices.some(hasList)) return [];
  if (deepEqual(devices.map(attributesOf), old?.devices?.map(attributesOf))) return [];
  if (devices.length > deviceCountMax) return [tooMany('spec.devices', devices.length, deviceCountMax)];
  return devices.flatMap((device, i) => validateDevice(device, `spec.devices[${i}]`, validateScalar));
}

function attributesOf({ attributes = {} }: Device): DeviceAttribute[] {
  return Object.values(attributes);
}

function hasList(device: Device): boolean {
  return attributesOf(device).some((attribute) => types.some((type) => attribute[`${type}s`]));
}

function validateDevice(device: Device, at: string, validateScalar: ValidateScalar): FieldError[] {
  const count = attributesOf(device).flatMap((attribute) => Object.values(attribute).flat()).length;
  if (count > valueCountMax)
    return [invalidValue(at, count, `the total number of attribute values must not exceed ${valueCountMax}`)];
  return Object.entries(device.attributes ?? {}).flatMap(([key, attribute]) =>
    types.flatMap((type) => {
      const list = attribute[`${type}s`];
      const path = `${at}.attributes[${key}].${type}s`;
      if (list?.length === 0) return [invalidValue(path, list, 'must not be empty if specified')];
      return (list ?? []).flatMap((item, i) =>
        validateScalar({ [type]: item }, path).map((error) => ({ ...error, field: `${path}[${i}]` })),
      );
    }),
  );
}
