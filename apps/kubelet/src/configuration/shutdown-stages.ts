import type { Pod } from '@orrery/api/objects';
import { criticalPriority, priorityOf } from '../pod-lifecycle/pod-shape.ts';
import type { ConfigurationFields } from './configuration-fields.ts';

/** The time that pods from a priority upward get when the machine shuts down. */
export interface ShutdownStage {
  readonly priority: number;
  readonly seconds: number;
}

/** The lowest priority first; empty where the kubelet is not to care. */
export function readShutdownStages(fields: ConfigurationFields): ShutdownStage[] {
  const whole = Math.floor((fields.duration('shutdownGracePeriod') ?? 0) / 1000);
  const critical = Math.floor((fields.duration('shutdownGracePeriodCriticalPods') ?? 0) / 1000);
  if (critical > whole) fields.refuse('shutdownGracePeriodCriticalPods', 'must not be longer than shutdownGracePeriod');
  const stages = fields.objects('shutdownGracePeriodByPodPriority').map((stage) => ({
    priority: stage.integer('priority', -(2 ** 31)) ?? 0,
    seconds: stage.integer('shutdownGracePeriodSeconds') ?? 0,
  }));
  if (whole === 0) return stages.sort((a, b) => a.priority - b.priority);
  if (stages.length > 0)
    fields.refuse('shutdownGracePeriodByPodPriority', 'cannot be given together with shutdownGracePeriod');
  return [
    { priority: 0, seconds: whole - critical },
    { priority: criticalPriority, seconds: critical },
  ];
}

export function stageOf(pod: Pod, stages: readonly ShutdownStage[]): ShutdownStage | undefined {
  return stages.findLast(({ priority }) => priority <= priorityOf(pod)) ?? stages[0];
}
