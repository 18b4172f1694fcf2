import { describe, expect, it } from '@jest/globals';
import { type ClaimSurroundings, planBoundClaim, planNamingClaim, planNewClaim } from './plan-claim.ts';
import { claim, storageClass, volume } from './volume-objects.fixture.ts';

const ofClaim = (name: string, uid?: string) => ({ claimRef: { namespace: 'shop', name, uid } });
const lateClass = storageClass('late', 'WaitForFirstConsumer');
const size = (storage: string) => ({ capacity: { storage } });
const late = { storageClassName: 'late' };

describe('a new claim', () => {
  const nothing: ClaimSurroundings = { volumes: [], storageClass: undefined, defaultClass: undefined, waitingPods: [] };
  it.each([
    {
      name: 'gets the smallest volume that is large enough',
      around: { volumes: [volume('large', size('9Gi')), volume('fits', size('2Gi')), volume('small', size('1Mi'))] },
      expected: { step: 'bind', volume: { metadata: { name: 'fits' } } },
    },
    {
      name: 'gets one with few access modes before a smaller one with more',
      around: {
        volumes: [
          volume('shared', { ...size('2Gi'), accessModes: ['ReadWriteOnce', 'ReadWriteMany'] }),
          volume('plain', size('3Gi')),
        ],
      },
      expected: { step: 'bind', volume: { metadata: { name: 'plain' } } },
    },
    {
      name: 'gets the volume that is kept for it, whatever else there is',
      around: { volumes: [volume('small', size('1Gi')), volume('kept', { ...ofClaim('data'), ...size('9Gi') })] },
      expected: { step: 'bind', volume: { metadata: { name: 'kept' } } },
    },
    {
      name: 'gets no volume of another mode, class or label',
      given: { selector: { matchLabels: { speed: 'high' } } },
      around: {
        volumes: [volume('slow'), volume('raw', { volumeMode: 'Block' }), volume('gold', { storageClassName: 'gold' })],
      },
      expected: { step: 'wait', notice: { type: 'Normal', reason: 'FailedBinding' } },
    },
    {
      name: 'without a class gets the default one where nothing fits',
      around: { defaultClass: storageClass('standard') },
      expected: { step: 'assign-class', storageClass: storageClass('standard') },
    },
    {
      name: 'that wants no class is given none',
      given: { storageClassName: '' },
      around: { defaultClass: storageClass('standard') },
      expected: {
        step: 'wait',
        notice: { message: 'no persistent volumes available for this claim and no storage class is set' },
      },
    },
    {
      name: 'of a class gets a new volume where nothing fits',
      given: { storageClassName: 'fast' },
      around: { storageClass: storageClass('fast') },
      expected: { step: 'provision' },
    },
    {
      name: 'waits for a pod where its class says so',
      given: late,
      around: { storageClass: lateClass, volumes: [volume('free', late)] },
      expected: {
        step: 'wait',
        notice: {
          reason: 'WaitForFirstConsumer',
          message: 'waiting for first consumer to be created before binding',
        },
      },
    },
    {
      name: 'names the pods that wait for a node',
      given: late,
      around: { storageClass: lateClass, waitingPods: ['a', 'b'] },
      expected: {
        step: 'wait',
        notice: { reason: 'WaitForPodScheduled', message: 'waiting for pods a,b to be scheduled' },
      },
    },
    {
      name: 'of such a class gets its volume once the scheduler has chosen a node',
      given: late,
      annotations: { 'volume.kubernetes.io/selected-node': 'node-1' },
      around: { storageClass: lateClass },
      expected: { step: 'provision' },
    },
    {
      name: 'of such a class gets the volume that the scheduler has kept for it',
      given: late,
      around: { storageClass: lateClass, volumes: [volume('kept', { ...late, ...ofClaim('data', 'uid-data') })] },
      expected: { step: 'bind' },
    },
  ])('$name', ({ given, annotations, around, expected }) => {
    expect(planNewClaim(claim('data', given, annotations), { ...nothing, ...around })).toMatchObject(expected);
  });
});

describe('a claim that names its volume', () => {
  it.each([
    { name: 'waits until there is one', found: undefined, expected: { step: 'wait' } },
    { name: 'gets it', found: volume('disk'), expected: { step: 'bind' } },
    {
      name: 'cannot have that of another claim',
      found: volume('disk', ofClaim('other')),
      expected: { notice: { reason: 'FailedBinding', message: 'volume "disk" already bound to a different claim.' } },
    },
    {
      name: 'cannot have one that is too small',
      found: volume('disk', size('1Mi')),
      expected: {
        notice: {
          reason: 'VolumeMismatch',
          message: 'Cannot bind to requested volume "disk": requested PV is too small',
        },
      },
    },
  ])('$name', ({ found, expected }) => {
    expect(planNamingClaim(claim('data', { volumeName: 'disk' }), found)).toMatchObject(expected);
  });
});

describe('a claim that was bound', () => {
  const bound = claim('data', { volumeName: 'disk' });
  it.each([
    {
      name: 'keeps its volume',
      of: bound,
      found: volume('disk', ofClaim('data', 'uid-data')),
      expected: { step: 'bind' },
    },
    { name: 'is lost with its volume', of: bound, found: undefined, expected: { notice: { reason: 'ClaimLost' } } },
    {
      name: 'is lost where another claim has the volume',
      of: bound,
      found: volume('disk', ofClaim('data', 'uid-older')),
      expected: { step: 'lose', notice: { reason: 'ClaimMisbound' } },
    },
    { name: 'is lost where it names none', of: claim('data'), found: undefined, expected: { step: 'lose' } },
  ])('$name', ({ of, found, expected }) => {
    expect(planBoundClaim(of, found)).toMatchObject(expected);
  });
});
