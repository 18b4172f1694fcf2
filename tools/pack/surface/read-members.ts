import { isClassDeclaration } from 'typescript/ast/is';
import { type Checker, type Symbol as CompilerSymbol, SymbolFlags } from 'typescript/sync';
import type { Member } from './package-exports.ts';
import { ourDeclarations, publicText } from './reachable-declarations.ts';

const typeFlags = SymbolFlags.Class | SymbolFlags.Interface | SymbolFlags.TypeAlias;
const valueFlags = SymbolFlags.Class | SymbolFlags.Variable;

/** The public members that we declare for an export: static, own and inherited ones. */
export function membersOf(symbol: CompilerSymbol, checker: Checker): Member[] {
  const isKind = symbol.flags & SymbolFlags.Variable && symbol.flags & typeFlags;
  const types = [
    symbol.flags & valueFlags && !isKind ? checker.getTypeOfSymbol(symbol) : undefined,
    symbol.flags & typeFlags ? checker.getDeclaredTypeOfSymbol(symbol) : undefined,
  ];
  return types
    .flatMap((type) => (type ? checker.getPropertiesOfType(type) : []))
    .flatMap((member) => {
      const signatures = signaturesOf(member).filter((text) => !/^(protected |name = )/.test(text));
      const deprecation = member.getJsDocTags(checker).find(({ name }) => name === 'deprecated');
      const comment = deprecation ? `Deprecated. ${deprecation.text}` : commentOf(member, checker);
      return signatures.length > 0
        ? {
            name: member.name,
            signatures,
            comment,
          }
        : [];
    });
}

/** An implementation without a comment has that of its interface. */
function commentOf(member: CompilerSymbol, checker: Checker): string {
  const own = member.getDocumentationComment(checker);
  const owner = member.declarations[0]?.resolve()?.parent;
  if (own !== '' || owner === undefined || !isClassDeclaration(owner)) return own;
  const comments = [...(owner.heritageClauses ?? [])]
    .flatMap(({ types }) => checker.getTypeAtLocation([...types]))
    .flatMap((type) => (type && checker.getPropertyOfType(type, member.name)) ?? [])
    .map((inherited) => commentOf(inherited, checker));
  return comments.find(Boolean) ?? '';
}

/** Each of a symbol's declarations in one line; none for a private member. */
export function signaturesOf({ declarations }: CompilerSymbol): string[] {
  const texts = declarations
    .filter(({ path }) => ourDeclarations.test(path) && !path.includes('/generated/'))
    .flatMap((handle) => handle.resolve() ?? [])
    .map((node) =>
      publicText(node)
        .replace(/\s+/g, ' ')
        .trim()
        .replace(/^(readonly|function|get) |;$/g, ''),
    );
  return [...new Set(texts)].filter(Boolean);
}
