import { type FieldError, required } from '../../errors/field-error.ts';
import type { ReplicationController } from '../../generated/kinds.ts';
import { podNameWarnings } from '../job/pod-name-warnings.ts';
import type { KindRules } from '../kind-rules.ts';
import { validateNonNegative } from '../object-meta/object-meta-validation.ts';
import { changedTemplateWarnings } from '../pod-template/changed-template-warnings.ts';
import { notSelected, validateRunningPodTemplate } from '../pod-template/pod-template-validation.ts';
import { inheritTemplateLabels } from '../pod-template/template-labels.ts';
import { ratcheting } from '../ratcheting.ts';
import { validateReplicaSetStatus } from '../workload/replica-set-rules.ts';

export const replicationControllerRules: KindRules<ReplicationController> = {
  garbageCollection: 'OrphanByDefault',
  countsGenerations: true,
  prepareForStatusUpdate: inheritTemplateLabels,
  validate: ({ spec }) => validateSpec(spec),
  validateStatusUpdate: ({ status }) => validateReplicaSetStatus(status),
  warnings: (controller, old) => [
    ...(old ? [] : podNameWarnings(controller.metadata.name)),
    // Upstream warns of the template that an update replaces.
    ...changedTemplateWarnings({ ...controller, spec: (old ?? controller).spec }, old),
  ],
};

/** The selector's syntax is not checked: a malformed one matches no valid template. */
function validateSpec({
  selector = {},
  template,
  replicas = 0,
  minReadySeconds = 0,
}: ReplicationController['spec']): FieldError[] {
  const isSelected = Object.entries(selector).every(([key, value]) => template?.metadata?.labels?.[key] === value);
  return [
    ...validateNonNegative(minReadySeconds, 'spec.minReadySeconds'),
    ...(Object.keys(selector).length === 0 ? [required('spec.selector')] : []),
    ...validateNonNegative(replicas, 'spec.replicas'),
    ...(template && !isSelected ? ratcheting([notSelected(template)]) : []),
    ...validateRunningPodTemplate(template, {}, 'ReplicationController'),
  ];
}
