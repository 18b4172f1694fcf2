import { apiVersionOf, type ValidatingAdmissionPolicy } from '@orrery/api/objects';
import {
  admissionEnvironment,
  CelCompileError,
  type CelEnvironment,
  type CelType,
  types,
  withPolicyVariables,
} from '@orrery/cel';
import type { TypedKind } from './typed-kinds.ts';

type Spec = ValidatingAdmissionPolicy['spec'];

/** Kinds that one policy is checked against. */
const kindsMax = 10;

/** What the check finds odd about one expression. */
export interface ExpressionWarning {
  readonly fieldRef: string;
  readonly warning: string;
}

interface CheckedKind {
  /** `apps/v1, Kind=Deployment`. */
  readonly name: string;
  readonly environment: CelEnvironment;
}

/**
 * Checks the validations of a policy against the kinds that its rules name, which the policy itself leaves open. For what it finds nothing is
 * refused.
 */
export function typeWarnings(spec: Spec, served: readonly TypedKind[]): ExpressionWarning[] {
  const kinds = checkedKinds(spec, served);
  const warnings: ExpressionWarning[] = [];
  const check = (fieldRef: string, expression: string): void => {
    const found = kinds.flatMap(({ name, environment }) => {
      const { problem } = compiled(environment, expression);
      return problem === undefined ? [] : [`${name}: ${problem}\n`];
    });
    if (found.length > 0) warnings.push({ fieldRef, warning: found.join('\n') });
  };
  for (const [index, { expression, messageExpression = '' }] of (spec.validations ?? []).entries()) {
    check(`spec.validations[${index}].expression`, expression);
    if (messageExpression !== '') check(`spec.validations[${index}].messageExpression`, messageExpression);
  }
  return warnings;
}

function compiled(environment: CelEnvironment, expression: string): { type: CelType; problem?: string } {
  try {
    return { type: environment.compile(expression).resultType };
  } catch (error) {
    if (error instanceof CelCompileError) return { type: types.dyn, problem: error.message };
    throw error;
  }
}

function checkedKinds(spec: Spec, served: readonly TypedKind[]): CheckedKind[] {
  const { paramKind, variables = [] } = spec;
  const params = served
    .find((one) => one.kind === paramKind?.kind && apiVersionOf(one) === paramKind.apiVersion)
    ?.type();
  return namedKinds(spec, served).flatMap(({ group, version, kind, type }) => {
    const object = type();
    if (object === undefined) return [];
    const base = admissionEnvironment({ hasParams: paramKind !== undefined, hasAuthorizer: true, object, params });
    const declared: Record<string, CelType> = {};
    for (const { name, expression } of variables)
      declared[name] = compiled(withPolicyVariables(base, declared), expression).type;
    return [{ name: `${group}/${version}, Kind=${kind}`, environment: withPolicyVariables(base, declared) }];
  });
}

/** Those that the rules name without wildcards, ordered by group, version and kind. */
function namedKinds({ matchConstraints }: Spec, served: readonly TypedKind[]): TypedKind[] {
  const key = ({ group, version, kind }: TypedKind): string => [group, version, kind].join('\0');
  return served
    .filter(({ group, version, resource }) =>
      matchConstraints?.resourceRules?.some(
        ({ apiGroups, apiVersions, resources }) =>
          apiGroups?.includes(group) && apiVersions?.includes(version) && resources?.includes(resource),
      ),
    )
    .sort((a, b) => (key(a) < key(b) ? -1 : 1))
    .slice(0, kindsMax);
}
