import { type FieldError, forbiddenField, invalidValue, notSupported, required } from '../../errors/field-error.ts';
import type { LabelSelector, PodTemplateSpec } from '../../generated/kinds.ts';
import { asSent } from '../../schema/sent-empty.ts';
import { labelSelectorMatcher } from '../../selectors/label-selector.ts';
import { SelectorError } from '../../selectors/selector-error.ts';
import { internalValue, sortedMap, validateImmutableObject } from '../internal-value/internal-value.ts';
import { isEmptySelector, validateLabelSelector } from '../object-meta/label-selector-validation.ts';
import { validateAnnotations, validateLabels } from '../object-meta/object-meta-validation.ts';
import { validatePodAnnotations } from '../pod/pod-annotations-validation.ts';
import { validatePodSpec } from '../pod/pod-spec-validation.ts';
import { validateProfilesMatch } from '../pod/security-profile-validation.ts';

/** A template as every controller of pods has it. */
export function validatePodTemplate(template: PodTemplateSpec | undefined, path: string): FieldError[] {
  if (!template) return [required(path)];
  const { metadata, spec } = template;
  const findings = validateTemplateMetadata(template, path);
  if (!spec) return [...findings, required(`${path}.spec`)];

  findings.push(...validatePodSpec(spec, `${path}.spec`));
  findings.push(...validateProfilesMatch(metadata, spec, `${path}.spec`));
  if ((spec.ephemeralContainers?.length ?? 0) > 0) {
    const text = 'ephemeral containers not allowed in pod template';
    findings.push(forbiddenField(`${path}.spec.ephemeralContainers`, text));
  }
  return findings;
}

export function validateTemplateMetadata({ metadata, spec }: PodTemplateSpec, path: string): FieldError[] {
  return [
    ...validateLabels(metadata?.labels, `${path}.labels`),
    ...validateAnnotations(metadata?.annotations, `${path}.annotations`),
    ...(spec ? validatePodAnnotations(metadata?.annotations, spec, `${path}.annotations`) : []),
  ];
}

/** What upstream says of a selector that cannot be used, by kind; there it does not look at the template then. */
const malformedSelectorTexts: Readonly<Record<string, string>> = {
  ReplicaSet: 'invalid label selector',
  StatefulSet: '',
};

/** A template whose pods are kept running: its pods carry the selector's labels and restart always. */
export function validateRunningPodTemplate(
  template: PodTemplateSpec | undefined,
  selector: LabelSelector | undefined,
  kind: string,
  validateTemplate: (template: PodTemplateSpec, path: string) => FieldError[] = validatePodTemplate,
): FieldError[] {
  const path = 'spec.template';
  const malformedText = malformedSelectorTexts[kind];
  if (selector && malformedText !== undefined && selects(selector, {}) === undefined) {
    const error = invalidValue('spec.selector', shownSelector(selector), malformedText);
    return kind === 'StatefulSet' ? [error, ...validateKeepsRunning(template, kind, path)] : [error];
  }
  if (!template) return [required(path)];
  return [
    ...validateSelected(template, selector),
    ...validateTemplate(template, path),
    ...validateKeepsRunning(template, kind, path),
  ];
}

function validateKeepsRunning(template: PodTemplateSpec | undefined, kind: string, path: string): FieldError[] {
  const findings: FieldError[] = [];
  const { restartPolicy, activeDeadlineSeconds } = template?.spec ?? {};
  if (restartPolicy && restartPolicy !== 'Always') {
    findings.push(notSupported(`${path}.spec.restartPolicy`, restartPolicy, ['Always']));
  }
  if (activeDeadlineSeconds !== undefined) {
    const text = `activeDeadlineSeconds in ${kind} is not Supported`;
    findings.push(forbiddenField(`${path}.spec.activeDeadlineSeconds`, text));
  }
  return findings;
}

/** The selector of a controller: there, well-formed and not empty. `noun` as upstream's text names it. */
export function validateControllerSelector(selector: LabelSelector | undefined, noun: string): FieldError[] {
  if (!selector) return [required('spec.selector')];
  const findings = validateLabelSelector(selector, 'spec.selector');
  if (isEmptySelector(selector)) {
    findings.push(invalidValue('spec.selector', selector, `empty selector is invalid for ${noun}`));
  }
  return findings;
}

export function validateSelectorUnchanged(
  selector: LabelSelector | undefined,
  old: LabelSelector | undefined,
): FieldError[] {
  return validateImmutableObject('meta.v1.LabelSelector', selector, old, 'spec.selector');
}

export function shownSelector(selector: LabelSelector): unknown {
  return internalValue('meta.v1.LabelSelector', selector);
}

/** A selector that is missing selects nothing. */
export function validateSelected(template: PodTemplateSpec, selector: LabelSelector | undefined): FieldError[] {
  return selector && selects(selector, template.metadata?.labels ?? {}) !== false ? [] : [notSelected(template)];
}

export function notSelected({ metadata }: PodTemplateSpec): FieldError {
  return invalidValue(
    'spec.template.metadata.labels',
    sortedMap(metadata && asSent(metadata).labels),
    '`selector` does not match template `labels`',
  );
}

/** `undefined` for a malformed selector, which is reported elsewhere. */
export function selects(selector: LabelSelector, labels: Record<string, string>): boolean | undefined {
  try {
    return labelSelectorMatcher(selector).matches(labels);
  } catch (error) {
    if (error instanceof SelectorError) return undefined;
    throw error;
  }
}
