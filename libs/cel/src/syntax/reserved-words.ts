/** Tokens of the grammar: they are no identifiers anywhere. */
export const keywords: ReadonlySet<string> = new Set(['true', 'false', 'null', 'in']);

/** They cannot name a variable or a global function, but can name a field. */
export const reserved: ReadonlySet<string> = new Set(
  'as break const continue else for function if import let loop package namespace return var void while'.split(' '),
);

/** The escaped form of a keyword or reserved word, other names as they are. Since Kubernetes 1.31 `self.namespace` selects `self.__namespace__`. */
export function escapeKeyword(name: string): string {
  return keywords.has(name) || reserved.has(name) ? `__${name}__` : name;
}
