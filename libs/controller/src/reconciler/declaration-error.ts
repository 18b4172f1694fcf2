import { reportProblems, unknownNames } from '@orrery/runtime';

/** A kind, reconciler, webhook or operator is declared in a way that cannot work. The message tells what to change. */
export class DeclarationError extends TypeError {
  override readonly name = 'DeclarationError';
}

/** Refuses a misspelt option, which plain JavaScript would pass over in silence. */
export function checkOptionNames(subject: string, options: object, known: readonly string[]): void {
  reportProblems(unknownNames(subject, Object.keys(options), known), DeclarationError);
}

/** Refuses a name or a missing import in the place of a resource type. */
export function checkResourceType(subject: string, type: unknown): void {
  if (typeof type === 'object' && type !== null && 'resource' in type) return;
  throw new DeclarationError(
    `${subject} names ${JSON.stringify(type)} as a kind: import one from orrery/api, or make one with defineKind`,
  );
}
