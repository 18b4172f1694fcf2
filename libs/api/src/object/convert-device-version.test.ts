import { describe, expect, it } from '@jest/globals';
import type { ApiObject } from '../resource/resource-type.ts';
import { convertDeviceVersion } from './convert-device-version.ts';

const claim = (request: object) =>
  ({ kind: 'ResourceClaim', metadata: {}, spec: { devices: { requests: [request] } } }) as unknown as ApiObject;

describe('a request of a v1beta1 ResourceClaim', () => {
  const firstAvailable = [{ name: 'small', deviceClassName: 'gpu' }];

  it('gets no `exactly` from the zero values that Go clients send', () => {
    const sent = claim({ name: 'one', deviceClassName: '', allocationMode: '', count: 0, firstAvailable });
    expect(convertDeviceVersion(sent, 'v1beta1', 'v1')).toEqual(claim({ name: 'one', firstAvailable }));
  });

  it('moves its other values into `exactly`, `adminAccess: false` too', () => {
    const exactly = { deviceClassName: 'gpu', count: 2, adminAccess: false };
    expect(convertDeviceVersion(claim({ name: 'one', ...exactly }), 'v1beta1', 'v1')).toEqual(
      claim({ name: 'one', exactly }),
    );
  });
});
