import {
  type ApiObject,
  type FieldError,
  inRelease,
  internalField,
  invalidValue,
  type MutatingAdmissionPolicy,
  type MutatingWebhookConfiguration,
  type ResourceInfo,
  ratcheting,
  releaseOf,
  type ValidatingAdmissionPolicy,
  type ValidatingWebhookConfiguration,
  withoutRatcheted,
} from '@orrery/api';
import {
  admissionEnvironment,
  appliedObjectType,
  type CelEnvironment,
  expressionsIn,
  jsonPatchesType,
  mutationEnvironment,
  types,
} from '@orrery/cel';
import { type Compilation, compileExpression } from '../../expressions/compilation.ts';
import { deviceSelectorChecks, followsSelectors } from './device-selector-validation.ts';
import type { MatchCondition } from './policy-spec.ts';
import { PolicyVariables } from './policy-variables.ts';

/**
 * The `errors` of a kind's strategy, which knows nothing of CEL, and those of its expressions: in policies, webhooks and device selectors. What does not
 * compile in the `old` object either is tolerated.
 */
export function withExpressionErrors(
  errors: FieldError[],
  info: ResourceInfo,
  object: ApiObject,
  old?: ApiObject,
): FieldError[] {
  const check = checks.get(info.group)?.[info.resource];
  if (check === undefined || info.custom) return errors;
  const stored = expressionsIn(old);
  const errorsOf = (one: ApiObject | undefined) =>
    one ? inRelease(releaseOf(info), () => check(one as never, stored)) : [];
  const reported = new Set(errors.flatMap(({ field }) => [field, `${field}.expression`, `${field}.cel.expression`]));
  const found = errorsOf(object).filter(({ field }) => !reported.has(field));
  const next = info.group === 'resource.k8s.io' ? errors.findIndex(followsSelectors) : -1;
  const place = next < 0 ? errors.length : next;
  return [
    ...errors.slice(0, place),
    ...withoutRatcheted(ratcheting(found), () => errorsOf(old)),
    ...errors.slice(place),
  ];
}

/** By resource. `stored`: the expressions of the old object. */
type Checks = Readonly<Record<string, (object: never, stored: ReadonlySet<string>) => FieldError[]>>;

const admissionChecks: Checks = {
  validatingadmissionpolicies: validatingPolicyFindings,
  mutatingadmissionpolicies: mutatingPolicyFindings,
  validatingwebhookconfigurations: webhookFindings,
  mutatingwebhookconfigurations: webhookFindings,
};

const checks = new Map<string, Checks>([
  ['admissionregistration.k8s.io', admissionChecks],
  ['resource.k8s.io', deviceSelectorChecks],
]);

function validatingPolicyFindings({ spec }: ValidatingAdmissionPolicy, stored: ReadonlySet<string>): FieldError[] {
  const { variables = [], matchConditions = [], validations = [], auditAnnotations = [], paramKind } = spec;
  const base = environmentFor(stored, paramKind);
  const composed = new PolicyVariables(variables, base);
  const extended = (one: CelEnvironment) => (variables.length === 0 ? one : composed.extended(one));
  const environment = extended(base);
  const forMessages = extended(environmentFor(stored, paramKind, { hasAuthorizer: false }));
  return [
    ...conditionFindings(matchConditions, 'spec.matchConditions', base),
    ...variableFindings(composed),
    ...validations.flatMap(({ expression, messageExpression = '' }, index) => [
      ...findings(compileExpression(environment, expression, [types.bool]), `spec.validations[${index}].expression`),
      ...(messageExpression.trim() === ''
        ? []
        : findings(
            compileExpression(forMessages, messageExpression, [types.string]),
            `spec.validations[${index}].messageExpression`,
          )),
    ]),
    ...auditAnnotations.flatMap(({ valueExpression }, index) =>
      findings(
        {
          ...compileExpression(environment, valueExpression.trim(), [types.string, types.null]),
          source: valueExpression,
        },
        `spec.auditAnnotations[${index}].valueExpression`,
      ),
    ),
  ];
}

function mutatingPolicyFindings({ spec }: MutatingAdmissionPolicy, stored: ReadonlySet<string>): FieldError[] {
  const { variables = [], matchConditions = [], mutations = [], paramKind } = spec;
  const base = environmentFor(stored, paramKind);
  const composed = new PolicyVariables(variables, base);
  const environment = mutationEnvironment(composed.environment);
  return [
    ...conditionFindings(matchConditions, 'spec.matchConditions', base),
    ...variableFindings(composed),
    ...mutations.flatMap(({ patchType, applyConfiguration, jsonPatch }, index) => {
      const at = `spec.mutations[${index}]`;
      if (patchType !== 'JSONPatch' && patchType !== 'ApplyConfiguration') return [];
      const [field, mutation, result] =
        patchType === 'JSONPatch'
          ? ['jsonPatch', jsonPatch, jsonPatchesType]
          : ['applyConfiguration', applyConfiguration, appliedObjectType];
      const source = mutation?.expression?.trim() ?? '';
      return findings(compileExpression(environment, source, [result]), `${at}.${field}.expression`);
    }),
  ];
}

function webhookFindings(
  { webhooks = [] }: ValidatingWebhookConfiguration | MutatingWebhookConfiguration,
  stored: ReadonlySet<string>,
): FieldError[] {
  const environment = environmentFor(stored);
  return webhooks.flatMap(({ matchConditions = [] }, index) =>
    conditionFindings(matchConditions, `webhooks[${index}].matchConditions`, environment),
  );
}

function environmentFor(stored: ReadonlySet<string>, paramKind?: object, { hasAuthorizer = true } = {}) {
  return admissionEnvironment({ hasParams: paramKind !== undefined, hasAuthorizer }).forNewExpressions(stored);
}

function variableFindings({ inOrder }: PolicyVariables): FieldError[] {
  return inOrder.flatMap((compilation, index) => findings(compilation, `spec.variables[${index}].expression`));
}

function conditionFindings(
  conditions: readonly MatchCondition[],
  path: string,
  environment: CelEnvironment,
): FieldError[] {
  return conditions.flatMap(({ expression }, index) =>
    findings(compileExpression(environment, expression.trim(), [types.bool]), `${path}[${index}].expression`),
  );
}

function findings({ source, problem, isInternal }: Compilation, path: string): FieldError[] {
  return problem === '' ? [] : [isInternal ? internalField(path, problem) : invalidValue(path, source, problem)];
}
