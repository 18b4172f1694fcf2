import { Quantity } from '../quantity/quantity.ts';
import type { Amounts } from './amounts.ts';
import type { QuotaEvaluator } from './quota-evaluator.ts';

export const one = Quantity.of(1);

/** `count/deployments.apps`: the resource that counts the objects of a kind. */
export function objectCountName({ group, resource }: { readonly group: string; readonly resource: string }): string {
  return group === '' ? `count/${resource}` : `count/${resource}.${group}`;
}

/** Kinds of which only the number counts. */
export function objectCountEvaluator(names: readonly string[]): QuotaEvaluator {
  const counted: Amounts = new Map(names.map((name) => [name, one]));
  return {
    matchingResources: (wanted) => wanted.filter((name) => names.includes(name)),
    handles: ({ operation, subresource }) => operation === 'CREATE' && subresource === '',
    usage: () => counted,
    matchesScope: () => false,
    missing: () => undefined,
  };
}
