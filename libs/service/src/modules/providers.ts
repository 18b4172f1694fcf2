import type { FactoryProvider } from '@nestjs/common';

/** An injection token for a value that has no class of its own: an interface, or a part that may be `undefined`. */
export type Token<T> = symbol & {
  /** Never set: it carries the injected type. */
  readonly provides?: (value: T) => T;
};

type ClassToken<T> = abstract new (...parameters: never) => T;
type AnyToken = symbol | ClassToken<unknown>;
type Provided<Key> = Key extends ClassToken<infer T> ? T : Key extends Token<infer T> ? T : never;
type Injected<Keys> = { -readonly [Name in keyof Keys]: Provided<Keys[Name]> };

export function token<T>(name: string): Token<T> {
  return Symbol(name);
}

/**
 * A factory provider whose parameters are type-checked against its tokens. With tokens by name, the factory gets one object.
 * Factories keep the classes that they create free of Nest.
 */
export function provide<Key extends AnyToken, const Keys extends readonly AnyToken[]>(
  key: Key,
  inject: Keys,
  useFactory: (...parts: Injected<Keys>) => Provided<Key> | Promise<Provided<Key>>,
): FactoryProvider;
export function provide<Key extends AnyToken, const Keys extends Readonly<Record<string, AnyToken>>>(
  key: Key,
  inject: Keys,
  useFactory: (parts: Injected<Keys>) => Provided<Key> | Promise<Provided<Key>>,
): FactoryProvider;
export function provide(
  key: AnyToken,
  inject: readonly AnyToken[] | Readonly<Record<string, AnyToken>>,
  useFactory: FactoryProvider['useFactory'],
): FactoryProvider {
  if (Array.isArray(inject)) return { provide: key, inject, useFactory };
  const names = Object.keys(inject);
  return {
    provide: key,
    inject: Object.values(inject),
    useFactory: (...parts: unknown[]) => useFactory(Object.fromEntries(names.map((name, at) => [name, parts[at]]))),
  };
}

/** What `@Injectable()` and `@Inject()` would say, for a class that does not import Nest. */
export function provideClass<const Keys extends readonly AnyToken[]>(
  type: new (...parts: NoInfer<Injected<Keys>>) => object,
  inject: Keys,
): FactoryProvider {
  return { provide: type, inject: [...inject], useFactory: (...parts) => new type(...(parts as Injected<Keys>)) };
}
