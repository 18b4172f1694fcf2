import type { DeviceAttribute, DeviceConstraint, DeviceTaint, DeviceToleration } from '@orrery/api/objects';
import type { PooledDevice } from './device-pools.ts';

/** A device that a claim is going to have. */
export interface ChosenDevice {
  /** Name of the request, and of its part that was chosen: `gpu` or `gpu/large`. */
  readonly request: string;
  readonly chosen: PooledDevice;
}

/** Whether the claim may have `next` beside what it has already. */
export function isAllowed(constraint: DeviceConstraint, devices: readonly ChosenDevice[], next: ChosenDevice): boolean {
  const { matchAttribute, distinctAttribute, requests = [] } = constraint;
  const isConcerned = ({ request }: ChosenDevice) =>
    requests.length === 0 || requests.includes(request) || requests.includes(request.split('/')[0] ?? '');
  if (!isConcerned(next)) return true;
  const name = matchAttribute ?? distinctAttribute ?? '';
  const values = valuesOf(attributeOf(next.chosen, name));
  if (values.length === 0) return false;
  const others = devices.filter(isConcerned).map(({ chosen }) => valuesOf(attributeOf(chosen, name)));
  return matchAttribute === undefined
    ? !values.some((value) => others.some((other) => other.includes(value)))
    : values.some((value) => others.every((other) => other.includes(value)));
}

/** A scalar counts as a list of one. Each value is prefixed with its type, since values of different types are never equal. */
function valuesOf(attribute: DeviceAttribute = {}): string[] {
  return (['string', 'int', 'bool', 'version'] as const).flatMap((type) =>
    [attribute[type] ?? attribute[`${type}s`] ?? []].flat().map((value) => `${type}:${value}`),
  );
}

/** Names without a domain are the driver's. */
function attributeOf({ device, slice }: PooledDevice, name: string): DeviceAttribute | undefined {
  const { attributes = {} } = device;
  const ofDriver = `${slice.spec.driver}/`;
  return attributes[name] ?? (name.startsWith(ofDriver) ? attributes[name.slice(ofDriver.length)] : undefined);
}

export function toleratesDeviceTaint(toleration: DeviceToleration, taint: DeviceTaint): boolean {
  if (toleration.effect && toleration.effect !== taint.effect) return false;
  if (toleration.key && toleration.key !== taint.key) return false;
  return toleration.operator === 'Exists' || (toleration.value ?? '') === (taint.value ?? '');
}
