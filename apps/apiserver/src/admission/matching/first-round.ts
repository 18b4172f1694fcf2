/** What the second round of mutating admission has to know of the first. */
export interface FirstRound {
  /** Webhooks or policies that want to be called again when a later one has changed the object; those of `required` have reason to. */
  readonly called: Set<string>;
  readonly required: Set<string>;
  /** The object as they left it. */
  output: unknown;
}

export function freshRound(): FirstRound {
  return { called: new Set(), required: new Set(), output: undefined };
}

export function requireCalled({ called, required }: FirstRound): void {
  for (const key of called) required.add(key);
  called.clear();
}
