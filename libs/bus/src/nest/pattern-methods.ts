/** A method with `@EventPattern` or `@MessagePattern`. */
export interface PatternMethod {
  /** `Class.method`. */
  readonly name: string;
  readonly method: (data: unknown) => unknown;
  readonly patterns: readonly string[];
  readonly transport: number | symbol | undefined;
  /** Nest passes this very object to `addHandler`, and nothing else that identifies the method. */
  readonly extras: object;
}

/** Those of a class, with the inherited ones. The metadata is the same in Nest 10, 11 and 12. */
export function patternMethodsOf(type: { readonly name: string; readonly prototype?: object }): PatternMethod[] {
  const members = new Map<string, PatternMethod['method'] | undefined>();
  for (let at = type.prototype; at && at !== Object.prototype; at = Object.getPrototypeOf(at))
    for (const [key, { value }] of Object.entries(Object.getOwnPropertyDescriptors(at)))
      if (!members.has(key)) members.set(key, value);
  return [...members].flatMap(([key, method]) => {
    if (typeof method !== 'function') return [];
    const [patterns, transport, extras] = ['pattern', 'transport', 'pattern_extras'].map((entry) =>
      Reflect.getMetadata(`microservices:${entry}`, method),
    );
    return patterns ? [{ name: `${type.name}.${key}`, method, patterns, transport, extras }] : [];
  });
}
