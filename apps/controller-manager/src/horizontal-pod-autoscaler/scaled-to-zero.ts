import type { HorizontalPodAutoscaler } from '@orrery/api/objects';
import { isConditionTrue } from '@orrery/controller';
import type { Finding } from './plan-size.ts';

const type = 'ScaledToZero';

/** Distinguishes a target that its autoscaler has scaled to zero from one that a user has paused. */
export function isScaledToZero({ status }: HorizontalPodAutoscaler): boolean {
  return isConditionTrue(status.conditions, type);
}

export function zeroFinding(replicas: number): Finding {
  return replicas === 0
    ? { type, status: 'True', reason: type, message: 'the HPA controller scaled the workload to zero' }
    : {
        type,
        status: 'False',
        reason: 'NotScaledToZero',
        message: 'the HPA controller did not scale the workload to zero',
      };
}
