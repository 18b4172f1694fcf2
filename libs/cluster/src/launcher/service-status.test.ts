import { expect, it } from '@jest/globals';
import { judgeServices } from '@orrery/diagnosis/basics';
import { statusv1 } from '@orrery/proto';
import { healthOf } from './service-status.ts';

it.each([
  ['its reason', { message: 'reworded', reason: statusv1.CheckReason.CHECK_REASON_DISK_FULL }, 'DiskFailing'],
  ['no reason, as in 0.5.0', { message: 'the disk is full, writes are refused' }, 'Unhealthy'],
  ['a reason of a later release', { message: 'too hot', reason: 99 as statusv1.CheckReason }, 'Unhealthy'],
])('a failed check with %s is diagnosed', (_, check, reason) => {
  const sent = statusv1.StatusResponse.encode(statusv1.StatusResponse.fromPartial({ checks: [check] })).finish();
  const health = healthOf(statusv1.StatusResponse.decode(sent));
  const instance = { service: 'storage', instance: 'storage-1', state: 'running', processId: 1, ...health } as const;
  expect(judgeServices([{ isServer: true, instances: [instance] }])).toMatchObject([
    { reason, isCause: true, sentence: `Orrery's storage (storage-1) is unhealthy: ${check.message}.` },
  ]);
});
