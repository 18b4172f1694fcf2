import { isDeepStrictEqual } from 'node:util';

type Provider = Readonly<Record<string, { readonly keys?: readonly unknown[]; readonly name?: string } | null>>;

/** The parts of an `EncryptionConfiguration` that decide who can read what. */
export interface EncryptionRules {
  readonly resources?: readonly { readonly resources?: readonly string[]; readonly providers?: readonly Provider[] }[];
}

const plain: readonly Provider[] = [{ identity: {} }];

/** The resources that a server with `next` writes in a way that one with `current` cannot read. */
export function unreadableWrites(current: EncryptionRules | undefined, next: EncryptionRules | undefined): string[] {
  const named = [current, next].flatMap((rules) => rules?.resources ?? []).flatMap(({ resources = [] }) => resources);
  return [...new Set(named)].filter((resource) => {
    const [written] = providersOf(next, resource).flatMap(keysOf);
    return !providersOf(current, resource)
      .flatMap(keysOf)
      .some((key) => isDeepStrictEqual(key, written));
  });
}

/** The first rule that matches applies. */
function providersOf(rules: EncryptionRules | undefined, resource: string): readonly Provider[] {
  const names = [resource, '*.*', `*.${resource.split('.').slice(1).join('.')}`];
  return rules?.resources?.find(({ resources }) => resources?.some((name) => names.includes(name)))?.providers ?? plain;
}

function keysOf(provider: Provider): unknown[] {
  return Object.entries(provider).flatMap(([kind, settings]) =>
    (settings?.keys ?? [settings?.name]).map((key) => [kind, key]),
  );
}
