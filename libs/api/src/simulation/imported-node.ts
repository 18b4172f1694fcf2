import { type Milliseconds, parseTime } from '@orrery/runtime';
import type { Node } from '../generated/kinds.ts';

/** On the Nodes of `orrery import`: the cluster's time at the import. */
export const importedAnnotation = 'orrery.dev/imported';

export function importTimeOf(node: Node | undefined): Milliseconds | undefined {
  return parseTime(node?.metadata.annotations?.[importedAnnotation] ?? '');
}
