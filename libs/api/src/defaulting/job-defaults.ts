import type { Job } from '../generated/kinds.ts';
import { defaultPodTemplate } from './pod-template-defaults.ts';

const backoffLimitDefault = 6;
/** With a limit per index the job as a whole has none. */
const backoffLimitPerIndexDefault = 2 ** 31 - 1;

export function defaultJob({ metadata, spec }: Job): void {
  const hadLabels = Object.keys(metadata.labels ?? {}).length > 0;
  const templateLabels = spec.template?.metadata?.labels;
  if (!hadLabels && templateLabels) {
    // Upstream shares the map, so the labels that are generated for the template later appear on the Job too.
    metadata.labels = templateLabels;
  }
  spec.template = defaultPodTemplate(spec.template);
  if (spec.completions === undefined && spec.parallelism === undefined) spec.completions = 1;
  spec.parallelism ??= 1;
  spec.backoffLimit ??= spec.backoffLimitPerIndex === undefined ? backoffLimitDefault : backoffLimitPerIndexDefault;
  spec.completionMode ??= 'NonIndexed';
  spec.suspend ??= false;
  spec.manualSelector ??= false;
  spec.podReplacementPolicy ??= spec.podFailurePolicy ? 'Failed' : 'TerminatingOrFailed';
  defaultPodFailurePolicy(spec);
}

export function defaultPodFailurePolicy(spec: Job['spec']): void {
  for (const rule of spec.podFailurePolicy?.rules ?? []) {
    for (const pattern of rule.onPodConditions ?? []) pattern.status ||= 'True';
  }
}
