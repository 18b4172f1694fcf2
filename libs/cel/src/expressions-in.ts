const expressionFields: ReadonlySet<string> = new Set(['expression', 'messageExpression', 'rule', 'valueExpression']);

/** The CEL expressions anywhere in an API object, trimmed. */
export function expressionsIn(value: unknown, found = new Set<string>()): Set<string> {
  if (typeof value !== 'object' || value === null) return found;
  for (const [name, field] of Object.entries(value)) {
    if (typeof field !== 'string') expressionsIn(field, found);
    else if (expressionFields.has(name)) found.add(field.trim());
  }
  return found;
}
