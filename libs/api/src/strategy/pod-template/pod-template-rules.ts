import type { PodTemplate } from '../../generated/kinds.ts';
import type { KindRules } from '../kind-rules.ts';
import { warningsOfPodTemplate } from '../pod/pod-warnings.ts';
import { isNewGeneration } from './changed-template-warnings.ts';
import { validatePodTemplate } from './pod-template-validation.ts';

export const podTemplateRules: KindRules<PodTemplate> = {
  countsGenerations: true,
  validate: ({ template }) => validatePodTemplate(template, 'template'),
  warnings: ({ metadata, template }, old) =>
    isNewGeneration(metadata, old) ? warningsOfPodTemplate(template, 'template') : [],
};
