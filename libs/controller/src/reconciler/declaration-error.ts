/** A kind, reconciler, webhook or operator is declared in a way that cannot work. The message tells what to change. */
export class DeclarationError extends Error {
  override readonly name = 'DeclarationError';
}

/** Refuses a misspelt option, which plain JavaScript would pass over in silence. */
export function checkOptionNames(subject: string, options: object, known: readonly string[]): void {
  const unknown = Object.keys(options).find((name) => !known.includes(name));
  if (unknown === undefined) return;
  throw new DeclarationError(`${subject} has no option "${unknown}"; it has ${known.join(', ')}`);
}

/** Refuses a name or a missing import in the place of a resource type. */
export function checkResourceType(subject: string, type: unknown): void {
  if (typeof type === 'object' && type !== null && 'resource' in type) return;
  throw new DeclarationError(
    `${subject} names ${JSON.stringify(type)} as a kind: import one from orrery/api, or make one with defineKind`,
  );
}
