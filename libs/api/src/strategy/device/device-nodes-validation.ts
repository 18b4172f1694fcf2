import type { FieldError } from '../../errors/field-error.ts';
import { invalidTexts, invalidValue, required } from '../../errors/field-error.ts';
import type { ResourceSliceSpec } from '../../generated/resource-v1.ts';
import { dnsSubdomainErrors } from '../../selectors/label-format.ts';
import { internalValue } from '../internal-value/internal-value.ts';
import { validateNodeSelector } from '../pod/node-selector-validation.ts';

type Selecting = Pick<ResourceSliceSpec, (typeof choices)[number]>;

const choices = ['nodeName', 'nodeSelector', 'allNodes', 'perDeviceNodeSelection'] as const;
const perDeviceText = '`perDeviceNodeSelection` is set to true in the ResourceSlice spec';

/** Devices are reachable from one node, from some, from all, or each says it for itself. */
export function validateSliceNodes(spec: ResourceSliceSpec): FieldError[] {
  const errors = validateChoices(spec, 'must be either unset or set to a non-empty string', 'spec');
  const terms = spec.nodeSelector?.nodeSelectorTerms;
  if (spec.nodeSelector && terms?.length !== 1)
    errors.push(
      invalidValue(
        'spec.nodeSelector.nodeSelectorTerms',
        internalValue('core.v1.NodeSelectorTerm', terms),
        'must have exactly one node selector term',
      ),
    );
  const text = `exactly one of ${quoted(choices)} is required`;
  return [...errors, ...validateOneChoice(spec, text, `${text}, but multiple fields are set`, 'spec')];
}

export function validateDeviceNodes(device: Selecting, spec: ResourceSliceSpec, at: string): FieldError[] {
  if (!spec.perDeviceNodeSelection) {
    if (choices.every((name) => device[name] === undefined)) return [];
    return [
      invalidValue(at, null, `\`nodeName\`, \`nodeSelector\` and \`allNodes\` can only be set if ${perDeviceText}`),
    ];
  }
  const text = `exactly one of \`nodeName\`, \`nodeSelector\`, or \`allNodes\` is required when ${perDeviceText}`;
  return [...validateChoices(device, 'must not be empty', at), ...validateOneChoice(device, text, text, at)];
}

function validateChoices(selecting: Selecting, emptyNameText: string, path: string): FieldError[] {
  const { nodeName, nodeSelector } = selecting;
  return [
    ...(nodeName === undefined
      ? []
      : invalidTexts(`${path}.nodeName`, nodeName, nodeName ? dnsSubdomainErrors(nodeName) : [emptyNameText])),
    ...(nodeSelector ? validateNodeSelector(nodeSelector, `${path}.nodeSelector`) : []),
    ...choices
      .filter((name) => selecting[name] === false)
      .map((name) => invalidValue(`${path}.${name}`, false, 'must be either unset or set to true')),
  ];
}

function validateOneChoice(selecting: Selecting, noneText: string, severalText: string, path: string): FieldError[] {
  const chosen = choices.filter((name) => selecting[name]);
  if (chosen.length === 0) return [required(path, noneText)];
  return chosen.length === 1 ? [] : [invalidValue(path, `{${quoted(chosen)}}`, severalText)];
}

function quoted(names: readonly string[]): string {
  return names.map((name) => `\`${name}\``).join(', ');
}
