import { join } from 'node:path';
import { type Node, SyntaxKind } from 'typescript/ast';
import {
  isExportSpecifier,
  isIdentifier,
  isQualifiedName,
  isSourceFile,
  isVariableDeclaration,
} from 'typescript/ast/is';
import { type Checker, type Symbol as CompilerSymbol, type Project, SymbolFlags } from 'typescript/sync';
import { relativeSpecifier } from '../../bundle/relative-specifier.ts';
import type { Declaration } from './package-exports.ts';

const root = join(import.meta.dirname, '../../..');
export const ourDeclarations = /\/(apps|libs)\/[^/]+\/dist\/(?!.*node_modules)/;
/** Where an identifier refers to another declaration, rather than naming a member or parameter. */
const referringKinds = new Set([
  SyntaxKind.TypeReference,
  SyntaxKind.TypeQuery,
  SyntaxKind.ImportType,
  SyntaxKind.ExpressionWithTypeArguments,
  SyntaxKind.PropertyAccessExpression,
  SyntaxKind.ComputedPropertyName,
]);

/** Our declarations of what the project's root files export, and of all that those refer to, transitively. */
export function reachableDeclarations({ program, checker }: Project): Declaration[] {
  const entries = program.getRootFileNames().flatMap((file) => program.getSourceFile(file) ?? []);
  const reached = new Set(entries.flatMap((entry) => symbolsIn(entry, checker)));
  const declarations: Declaration[] = [];
  // Iteration also visits what is added meanwhile.
  for (const symbol of reached) {
    if (symbol.flags & SymbolFlags.Alias) {
      reached.add(checker.getAliasedSymbol(symbol));
      continue;
    }
    const nodes = symbol.declarations
      .filter(({ path }) => ourDeclarations.test(path))
      .flatMap((handle) => handle.resolve() ?? []);
    for (const node of nodes) {
      const referred = isSourceFile(node) ? checker.getExportsOfModule(symbol) : symbolsIn(node, checker);
      for (const other of referred) reached.add(other);
      const statement = isVariableDeclaration(node) ? node.parent.parent : node;
      if (!isSourceFile(statement) && isSourceFile(statement.parent))
        declarations.push({ origin: originOf(statement), name: symbol.name, text: publicText(statement) });
    }
  }
  return declarations;
}

function symbolsIn(declaration: Node, checker: Checker): CompilerSymbol[] {
  const names: Node[] = [];
  const visit = (node: Node): undefined => {
    if (isExportSpecifier(node)) names.push(node.name);
    // Only `Pod` of `coreV1.Pod`, not the whole namespace.
    else if (isQualifiedName(node)) names.push(node.right);
    else if (isIdentifier(node) && referringKinds.has(node.parent.kind)) names.push(node);
    else node.forEachChild(visit);
  };
  visit(declaration);
  return names.length === 0 ? [] : checker.getSymbolAtLocation(names).filter((symbol) => symbol !== undefined);
}

function originOf(node: Node): string {
  const path = relativeSpecifier(root, node.getSourceFile().fileName);
  return path.includes('/generated/') ? path.replace(/dist\/|\.d\.ts$/g, '') : path.replace(/\/dist\/.*/, '');
}

/** The compiler writes each member on a line of its own, and a private one without its type. */
export function publicText(node: Node): string {
  return node
    .getSourceFile()
    .text.slice(node.pos, node.end)
    .replace(/("(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*')|\/\*[\s\S]*?\*\//g, '$1')
    .replace(/import\(["'][^"']+["']\)\./g, '')
    .split('\n')
    .filter((line) => !/^\s*($|#private;|private (?!constructor))/.test(line))
    .map((line) => line.trimEnd())
    .join('\n')
    .replace(/^(export )?(declare )?/, '');
}
