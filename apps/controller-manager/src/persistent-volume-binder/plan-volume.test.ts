import { describe, expect, it } from '@jest/globals';
import { planReclaim } from './plan-reclaim.ts';
import { planVolume } from './plan-volume.ts';
import { claim, volume } from './volume-objects.fixture.ts';

const claimRef = { namespace: 'shop', name: 'data', uid: 'uid-data' };
const made = { 'pv.kubernetes.io/provisioned-by': 'example.com/disks' };

describe('a volume', () => {
  it.each([
    { name: 'of nobody is available', of: volume('disk'), expected: { step: 'set-phase', phase: 'Available' } },
    {
      name: 'that is kept for a claim to come is available',
      of: volume('disk', { claimRef: { namespace: 'shop', name: 'data' } }),
      expected: { step: 'set-phase', phase: 'Available' },
    },
    { name: 'whose claim is gone is released', of: volume('disk', { claimRef }), expected: { step: 'release' } },
    {
      name: 'is left to the run of its claim',
      of: volume('disk', { claimRef }),
      by: claim('data'),
      expected: { step: 'leave' },
    },
    {
      name: 'of another mode than its claim is refused',
      of: volume('disk', { claimRef, volumeMode: 'Block' }),
      by: claim('data'),
      expected: { step: 'refuse' },
    },
    {
      name: 'with its claim is bound',
      of: volume('disk', { claimRef }),
      by: claim('data', { volumeName: 'disk' }),
      expected: { step: 'set-phase', phase: 'Bound' },
    },
    {
      name: 'whose claim has another one is free again',
      of: volume('disk', { claimRef }, made),
      by: claim('data', { volumeName: 'other' }),
      expected: { step: 'unbind' },
    },
    {
      name: 'that was made for a claim with another one goes',
      of: volume('disk', { claimRef, persistentVolumeReclaimPolicy: 'Delete' }, made),
      by: claim('data', { volumeName: 'other' }),
      expected: { step: 'release' },
    },
  ])('$name', ({ of, by, expected }) => {
    expect(planVolume(of, by)).toEqual(expected);
  });
});

describe('a released volume', () => {
  const csi = { driver: 'example.com', volumeHandle: '1' };
  it.each([
    { name: 'is retained', policy: 'Retain', expected: { step: 'leave' } },
    {
      name: 'is not recycled',
      policy: 'Recycle',
      expected: { step: 'fail', reason: 'VolumeFailedRecycle', message: 'No recycler plugin found for the volume!' },
    },
    { name: 'is left to its external provisioner', policy: 'Delete', annotations: made, expected: { step: 'leave' } },
    { name: 'is left to its driver', policy: 'Delete', spec: { csi }, expected: { step: 'leave' } },
    {
      name: 'fails where nobody can delete it',
      policy: 'Delete',
      spec: { nfs: { server: 'nfs', path: '/' } },
      expected: {
        step: 'fail',
        reason: 'VolumeFailedDelete',
        message: 'error getting deleter volume plugin for volume "disk": no volume plugin matched',
      },
    },
  ])('$name', ({ policy: persistentVolumeReclaimPolicy, spec, annotations, expected }) => {
    const released = volume('disk', { ...spec, persistentVolumeReclaimPolicy }, annotations);
    expect(planReclaim(released)).toEqual(expected);
  });
});
