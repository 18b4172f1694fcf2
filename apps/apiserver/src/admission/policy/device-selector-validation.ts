import {
  type DeviceClass,
  type FieldError,
  forbiddenField,
  invalidValue,
  type ResourceClaim,
  type ResourceClaimTemplate,
} from '@orrery/api';
import { exceedsSelectorCost, newDeviceSelectorEnvironment, typeText } from '@orrery/cel';
import { compileExpression } from '../../expressions/compilation.ts';

type Stored = ReadonlySet<string>;
type Selecting = Pick<DeviceClass['spec'], 'selectors'>;

/** By resource: the device selectors that do not compile. `stored`: the expressions of the old object, which may stay. */
export const deviceSelectorChecks = {
  deviceclasses: ({ spec }: DeviceClass, stored: Stored) => selectorFindings(spec, 'spec', stored),
  resourceclaims: ({ spec }: ResourceClaim, stored: Stored) => claimFindings(spec, 'spec', stored),
  resourceclaimtemplates: ({ spec }: ResourceClaimTemplate, stored: Stored) =>
    claimFindings(spec.spec, 'spec.spec', stored),
};

/** Whether upstream lists the error after those of the selectors. */
export function followsSelectors({ field }: FieldError): boolean {
  return /^spec$|\.(config|constraints)\b/.test(field);
}

function claimFindings(spec: ResourceClaim['spec'] | undefined, path: string, stored: Stored): FieldError[] {
  return (spec?.devices?.requests ?? []).flatMap(({ exactly = {}, firstAvailable = [] }, i) => {
    const at = `${path}.devices.requests[${i}]`;
    return [
      ...selectorFindings(exactly, `${at}.exactly`, stored),
      ...firstAvailable.flatMap((request, j) => selectorFindings(request, `${at}.firstAvailable[${j}]`, stored)),
    ];
  });
}

function selectorFindings({ selectors = [] }: Selecting, path: string, stored: Stored): FieldError[] {
  return selectors.flatMap(({ cel }, i) => {
    const source = cel?.expression ?? '';
    if (stored.has(source.trim())) return [];
    return expressionFindings(source, `${path}.selectors[${i}].cel.expression`);
  });
}

function expressionFindings(source: string, field: string): FieldError[] {
  const { expression, problem } = compileExpression(newDeviceSelectorEnvironment(), source);
  if (!expression) return [invalidValue(field, source, problem)];
  const { resultType } = expression;
  if (resultType.kind !== 'bool' && resultType.kind !== 'dyn')
    return [invalidValue(field, source, `must evaluate to bool or the unknown type, not ${typeText(resultType)}`)];
  return exceedsSelectorCost(expression) ? [forbiddenField(field, 'too complex, exceeds cost limit')] : [];
}
