import { defineOperator, type Operator, type ReconcilerSource } from '@orrery/operator';
import type { ReconcilerTest } from './reconciler-test.ts';

type Injection = Pick<ReconcilerTest, 'imports' | 'providers' | 'overrides' | 'nest'>;

/** An operator under test, with what is injected into it. */
export interface OperatorVersion {
  readonly operator: Operator;
  readonly injection: Injection | undefined;
}

export function versionOf(
  subject: ReconcilerSource | Operator,
  { imports, providers, overrides, nest }: Injection,
): OperatorVersion {
  const isOperator = typeof subject === 'object' && 'reconcilers' in subject;
  return {
    operator: isOperator ? subject : defineOperator({ name: 'tested-operator', reconcilers: [subject] }),
    injection: imports || providers || overrides || nest ? { imports, providers, overrides, nest } : undefined,
  };
}

/** The operator for one life of its process. `close` ends that life's Nest application. */
export async function instantiate({
  operator,
  injection,
}: OperatorVersion): Promise<{ readonly operator: Operator; close(): Promise<void> }> {
  if (injection === undefined) return { operator, close: async () => undefined };
  // Loaded only by tests that inject something.
  const { injectedOperator } = await import('@orrery/operator/nest');
  return injectedOperator(operator, injection);
}

/** Why a reconciler may have crashed: without providers, its constructor gets the informers in place of what it injects. */
export function injectionHint({ operator, injection }: OperatorVersion): string {
  const { getMetadata } = Reflect as { getMetadata?: (key: string, target: object) => unknown[] | undefined };
  const isInjected = (type: unknown) => type !== Object;
  const injecting = operator.reconcilers.find(
    ({ source }) =>
      getMetadata?.('self:paramtypes', source)?.length || getMetadata?.('design:paramtypes', source)?.some(isInjected),
  );
  if (injection !== undefined || injecting === undefined) return '';
  return `\n\n${injecting.source.name} injects dependencies: give the test their "providers" or "imports".`;
}
