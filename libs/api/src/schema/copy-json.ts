/** A deep copy of a JSON value, as `structuredClone` makes it at many times the cost. A part that stands in several places becomes a copy for each. */
export function copyJson<T>(value: T): T {
  return (isComposite(value) ? copyOf(value) : value) as T;
}

type Composite = readonly unknown[] | Readonly<Record<string, unknown>>;

function copyOf(value: Composite): Composite {
  if (Array.isArray(value)) return value.map((item: unknown) => (isComposite(item) ? copyOf(item) : item));
  const copy: Record<string, unknown> = {};
  for (const name in value) {
    const field = (value as Record<string, unknown>)[name];
    const copied = isComposite(field) ? copyOf(field) : field;
    // An assignment would change the prototype.
    if (name === '__proto__') Object.defineProperty(copy, name, { value: copied, ...ordinaryField });
    else copy[name] = copied;
  }
  return copy;
}

const ordinaryField = { writable: true, enumerable: true, configurable: true };

export function isComposite(value: unknown): value is Composite {
  return typeof value === 'object' && value !== null;
}
