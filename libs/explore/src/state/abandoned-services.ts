import { kindOf, type State } from './comparison.ts';
import type { Fields } from './object-fields.ts';

const selectorPath = 'spec.selector.';

/** The keys of Services that selected a pod `before`, and select none `after`, although as many pods exist and are ready. */
export function abandonedServices(before: State, after: State): string[] {
  if (podsOf(after).length < podsOf(before).length || readyCount(after) < readyCount(before)) return [];
  return [...after.keys()].filter(
    (key) => kindOf(key) === 'Service' && before.has(key) && selectsPod(key, before) && !selectsPod(key, after),
  );
}

/** Also true for a Service without a selector. */
function selectsPod(key: string, state: State): boolean {
  const selector = [...(state.get(key)?.[0] ?? [])].filter(([path]) => path.startsWith(selectorPath));
  return podsOf(state, key.slice('Service '.length, key.indexOf('/') + 1)).some((pod) =>
    selector.every(([path, value]) => pod.get(`metadata.labels.${path.slice(selectorPath.length)}`) === value),
  );
}

function podsOf(state: State, prefix = ''): Fields[] {
  return [...state]
    .flatMap(([key, objects]) => (key.startsWith(`Pod ${prefix}`) ? objects : []))
    .filter((pod) => pod.get('status.phase') !== 'Succeeded');
}

function readyCount(state: State): number {
  return podsOf(state).filter((pod) => pod.get('status.ready') === 'true').length;
}
