import type { Job, ReplicationController } from '../../generated/kinds.ts';
import { validateLabels } from '../object-meta/object-meta-validation.ts';

/** Upstream applies its defaults again when it reads storage, so a Job or ReplicationController without labels always has its pods'. */
export function inheritTemplateLabels({ metadata, spec }: Job | ReplicationController): void {
  const labels = spec.template?.metadata?.labels;
  // That is after validation: invalid labels are reported for the template alone.
  if (labels && Object.keys(metadata.labels ?? {}).length === 0 && validateLabels(labels, '').length === 0)
    metadata.labels = { ...labels };
}
