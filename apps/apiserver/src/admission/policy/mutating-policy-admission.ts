import { ApiError, type ApiObject, deepEqual, type MutatingAdmissionPolicyBinding, type Namespace } from '@orrery/api';
import { awaited, type Task } from '@orrery/runtime';
import { MatchConditionsError } from '../../expressions/match-conditions.ts';
import type { AdmissionPlugin } from '../admission.ts';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import { admissionForbidden } from '../admission-forbidden.ts';
import { freshRound, requireCalled } from '../matching/first-round.ts';
import { namespaceOf, type RequestMatcher } from '../matching/request-matcher.ts';
import type { Reinvocation } from '../reinvocation.ts';
import type { Invocation } from '../webhook/webhook.ts';
import { type Evaluate, type ExpressionContext, evaluateFor } from './expression-activation.ts';
import type { MutatingPolicy } from './mutating-policy.ts';
import { bindingMatches, policyInvocation } from './policy-match.ts';
import { PolicyConfigurationError, type PolicyParams } from './policy-params.ts';
import type { PolicySource } from './policy-source.ts';

type Binding = MutatingAdmissionPolicyBinding;

/** One policy, one binding and one parameter that the request is to be changed by. */
interface Mutator {
  readonly policy: MutatingPolicy;
  readonly binding: Binding;
  readonly param: ApiObject | undefined;
  readonly invocation: Invocation;
}

/** A failure that a policy does not ignore. */
interface Failure {
  readonly text: string;
  /** Of the `Status`; `''` leaves it as it is. */
  readonly reason: string;
}

/** Lets MutatingAdmissionPolicies that are bound to the request change the object, in the order of their names. */
export class MutatingPolicyAdmission implements AdmissionPlugin {
  readonly name = 'MutatingAdmissionPolicy';

  constructor(
    private readonly source: PolicySource<MutatingPolicy, Binding>,
    private readonly matcher: RequestMatcher,
    private readonly params: PolicyParams,
    private readonly context: ExpressionContext,
  ) {}

  *admit(attributes: AdmissionAttributes, reinvocation: Reinvocation): Task<void> {
    if (attributes.operation === 'DELETE') return;
    const failures: Failure[] = [];
    const mutators = yield* this.mutators(attributes, failures);
    if (mutators.length > 0) {
      const namespace = attributes.info.namespaced ? yield* awaited(this.matcher.namespace(attributes)) : undefined;
      yield* awaited(this.mutateAll(attributes, mutators, namespace, reinvocation, failures));
    }
    const [first] = failures;
    if (first !== undefined) throw refused(attributes, failures, first);
  }

  private *mutators(attributes: AdmissionAttributes, failures: Failure[]): Task<Mutator[]> {
    const found: Mutator[] = [];
    for (const { policy, bindings } of this.source.list(attributes.requested)) {
      const { spec } = policy.policy;
      const invocation = yield* awaited(policyInvocation(this.matcher, attributes, spec.matchConstraints));
      if (invocation === undefined) continue;
      const problem = this.params.kindProblem(spec.paramKind);
      if (problem !== undefined) {
        fail(failures, policy, undefined, problem, '');
        continue;
      }
      for (const binding of bindings) {
        try {
          if (!(yield* awaited(bindingMatches(this.matcher, attributes, binding.spec.matchResources)))) continue;
          const params = yield* awaited(
            this.params.collect(spec.paramKind, binding.spec.paramRef, namespaceOf(attributes)),
          );
          found.push(...params.map((param) => ({ policy, binding, param, invocation })));
        } catch (error) {
          if (!(error instanceof PolicyConfigurationError)) throw error;
          fail(failures, policy, binding, `failed to configure binding: ${error.message}`, '');
        }
      }
    }
    return found;
  }

  private async mutateAll(
    attributes: AdmissionAttributes,
    mutators: readonly Mutator[],
    namespace: Namespace | undefined,
    reinvocation: Reinvocation,
    failures: Failure[],
  ): Promise<void> {
    const memory = reinvocation.memoryOf(this, freshRound);
    // Somebody else has changed the object since: all that want to see it again have to.
    if (reinvocation.isReinvoke && !deepEqual(memory.output, attributes.object)) requireCalled(memory);
    const { object } = attributes;
    let hasApplied = false;
    for (const mutator of mutators) {
      const { policy, binding, param, invocation } = mutator;
      const evaluate: Evaluate = (expression) => evaluateFor(invocation, namespace, this.context, param, expression);
      const key = keyOf(mutator);
      if (!(await conditionsHold(mutator, evaluate, failures)) || object === undefined) continue;
      if (reinvocation.isReinvoke && !memory.required.has(key)) continue;
      const texts = await policy.mutate(invocation, object, this.context.versions, evaluate);
      for (const text of texts) fail(failures, policy, binding, text, 'Invalid');
      hasApplied ||= texts.length < (policy.policy.spec.mutations?.length ?? 0);
      if (policy.reinvokes) memory.called.add(key);
    }
    // Unlike a webhook, a policy is reinvoked after its own mutation, even one that changed nothing.
    if (hasApplied) {
      requireCalled(memory);
      reinvocation.require();
    }
    memory.output = structuredClone(object);
  }
}

async function conditionsHold({ policy, binding }: Mutator, evaluate: Evaluate, failures: Failure[]): Promise<boolean> {
  try {
    return await evaluate((_, forConditions) => policy.conditions.match(forConditions));
  } catch (error) {
    if (!(error instanceof MatchConditionsError)) throw error;
    fail(failures, policy, binding, error.message, 'Invalid');
    return false;
  }
}

function keyOf({ policy, binding, param }: Mutator): string {
  const { namespace = '', name = '' } = param?.metadata ?? {};
  return [policy.policy.metadata.name, binding.metadata.name, namespace, name].join('/');
}

function fail(
  failures: Failure[],
  policy: MutatingPolicy,
  binding: Binding | undefined,
  message: string,
  reason: string,
): void {
  if (policy.failsOpen) return;
  const { name } = policy.policy.metadata;
  const who = binding ? `'${name}' with binding '${binding.metadata.name}'` : `"${name}"`;
  const text = `policy ${who} denied request: ${message}`;
  failures.push({ text, reason });
}

function refused(attributes: AdmissionAttributes, failures: readonly Failure[], { text, reason }: Failure): ApiError {
  const { status } = admissionForbidden(attributes, 'admission request denied by policy');
  const causes = [...(status.details?.causes ?? []), ...failures.map((failure) => ({ message: failure.text }))];
  return new ApiError({
    ...status,
    message: text,
    ...(reason !== '' && { reason }),
    details: { ...status.details, causes },
  });
}
