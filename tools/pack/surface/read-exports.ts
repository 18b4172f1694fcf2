import { basename, join } from 'node:path';
import { isExportDeclaration, isNamedExports } from 'typescript/ast/is';
import { API, type Project, SymbolFlags } from 'typescript/sync';
import type { PackageExport, PackageSurface } from './package-exports.ts';
import { reachableDeclarations } from './reachable-declarations.ts';
import { membersOf, signaturesOf } from './read-members.ts';

const kindNames = [
  [SymbolFlags.Class, 'class'],
  [SymbolFlags.Function, 'function'],
  [SymbolFlags.Variable, 'constant'],
  [SymbolFlags.Enum, 'enum'],
  [SymbolFlags.Interface, 'interface'],
  [SymbolFlags.TypeAlias, 'type'],
  [SymbolFlags.Module, 'namespace'],
] as const;

/** What the files of `tools/pack/entries` export, as the compiler resolves it in the built declarations, by entry point and name. */
export function readExports(): PackageSurface {
  const configFile = join(import.meta.dirname, 'tsconfig.json');
  const compiler = new API({ cwd: import.meta.dirname });
  try {
    const project = compiler.createSnapshot({ openProjects: [configFile] }).getConfiguredProject(configFile);
    if (project === undefined) throw new Error(`${configFile} cannot be read`);
    const exported = project.program
      .getRootFileNames()
      .toSorted()
      .flatMap((file) => exportsOf(project, file));
    return { exported, declarations: reachableDeclarations(project) };
  } finally {
    compiler.close();
  }
}

function exportsOf({ program, checker }: Project, file: string): PackageExport[] {
  const source = program.getSourceFile(file);
  if (source === undefined) throw new Error(`${file} cannot be read`);
  const exported = source.statements.flatMap((statement) => {
    if (!isExportDeclaration(statement) || !statement.exportClause || !isNamedExports(statement.exportClause))
      throw new Error(`${file} may only have statements of the form \`export { name } from\``);
    return statement.exportClause.elements.map((specifier): PackageExport => {
      const alias = checker.getSymbolAtLocation(specifier.name);
      const symbol = alias && checker.getAliasedSymbol(alias);
      if (symbol === undefined || checker.isUnknownSymbol(symbol))
        throw new Error(`${file} exports ${specifier.name.text}, which does not exist`);
      const isGenerated = symbol.declarations.some(({ path }) => path.includes('/dist/generated/'));
      return {
        entry: `orrery/${basename(file, '.ts')}`,
        name: specifier.name.text,
        kinds: kindNames.filter(([flag]) => symbol.flags & flag).map(([, kind]) => kind),
        isValue: !statement.isTypeOnly && !specifier.isTypeOnly && (symbol.flags & SymbolFlags.Value) !== 0,
        isGenerated,
        signatures: symbol.flags & SymbolFlags.Function ? signaturesOf(symbol) : [],
        members: isGenerated ? [] : membersOf(symbol, checker),
        comment: symbol.getDocumentationComment(checker),
      };
    });
  });
  return exported.sort((one, other) => (one.name < other.name ? -1 : 1));
}
