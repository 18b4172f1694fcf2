import type { DaemonSet } from '../generated/kinds.ts';
import { templateGenerationAnnotation } from '../strategy/workload/daemon-set-rules.ts';
import { defaultPodTemplate } from './pod-template-defaults.ts';

export function defaultDaemonSet({ metadata, spec }: DaemonSet): void {
  // Upstream's conversion always writes it, so a field manager that leaves it out owns it.
  metadata.annotations = { [templateGenerationAnnotation]: '0', ...metadata.annotations };
  spec.template = defaultPodTemplate(spec.template);
  spec.updateStrategy ??= {};
  spec.updateStrategy.type ||= 'RollingUpdate';
  if (spec.updateStrategy.type === 'RollingUpdate') {
    spec.updateStrategy.rollingUpdate ??= {};
    spec.updateStrategy.rollingUpdate.maxUnavailable ??= 1;
    spec.updateStrategy.rollingUpdate.maxSurge ??= 0;
  }
  spec.revisionHistoryLimit ??= 10;
}
