/**
 * Fails where a `Task` is made but cannot run: awaited, dropped, or passed to code that takes it for a result. The compiler accepts all of these, and the
 * task's work, such as authorization, is skipped.
 *
 *   node tools/lint/unrun-tasks.ts [DIRECTORY]
 */
import { join, relative, resolve, sep } from 'node:path';
import { type Expression, type Node, type SourceFile, SyntaxKind } from 'typescript/ast';
import * as is from 'typescript/ast/is';
import { API, type Checker, SignatureKind, type Type } from 'typescript/sync';

/** Judges the uses of tasks. A task is a generator of promises, whatever its type is called. */
class TaskUses {
  private readonly checker: Checker;

  constructor(checker: Checker) {
    this.checker = checker;
  }

  unrunIn(file: SourceFile): Node[] {
    const nodes = descendants(file).filter(isSuspect);
    const types = nodes.length === 0 ? [] : this.checker.getTypeAtLocation(nodes);
    return nodes.filter((node, index) => {
      const type = types[index];
      if (is.isCallExpression(node)) return this.holdsTask(type) || (this.isTask(type) && !this.isPassedOn(node));
      if (is.isAwaitExpression(node.parent)) return this.isTask(type);
      return this.makesTask(type) && !this.isExpected(node, this.makesTask);
    });
  }

  private readonly isTask = typeTest((type) => isPromise(this.argumentOf(type, 'Generator')));

  /** As after `.then(() => task())` and `.map(() => task())`. */
  private readonly holdsTask = typeTest((type) => this.isTask(this.argumentOf(type, 'Promise', 'Array')));

  private readonly makesTask = typeTest((type) =>
    this.checker
      .getSignaturesOfType(type, SignatureKind.Call)
      .some((signature) => this.isTask(this.checker.getReturnTypeOfSignature(signature))),
  );

  /** The first type argument of a generic type that has one of these names. */
  private argumentOf(type: Type, ...names: string[]): Type | undefined {
    if (!type.isTypeReference() || !names.includes(type.getSymbol()?.name ?? '')) return undefined;
    return this.checker.getTypeArguments(type)[0];
  }

  /** Whether the task is run here, or reaches code whose types say that it gets a task. */
  private isPassedOn(node: Node): boolean {
    const { parent } = node;
    if (evaluatesTo(parent, node)) return this.isPassedOn(parent);
    if (is.isYieldExpression(parent)) return parent.asteriskToken !== undefined;
    if (is.isAwaitExpression(parent) || is.isArrayLiteralExpression(parent)) return false;
    if (is.isVariableDeclaration(parent)) return this.usesOf(parent.name).some((use) => this.isPassedOn(use));
    if (is.isReturnStatement(parent) || is.isArrowFunction(parent))
      return returnsAsIs(parent) && this.isExpected(node, this.isTask);
    return this.isTask(this.checker.getContextualType(node as Expression));
  }

  /** Without an expected type, the inferred one carries the task to the callers, which are checked in turn. */
  private isExpected(node: Node, fits: (type: Type) => boolean): boolean {
    const expected = this.checker.getContextualType(node as Expression);
    return expected === undefined || fits(expected);
  }

  private usesOf(name: Node): Node[] {
    const symbol = this.checker.getSymbolAtLocation(name);
    const uses = symbol ? this.checker.getReferencesToSymbolInFile(name.getSourceFile().fileName, symbol) : [];
    return uses.flatMap((use) => use.resolve() ?? []).filter((use) => use.pos !== name.pos);
  }
}

/** True for an object type that passes `test`, and for a union with one. Results are kept: each query is a round trip to the compiler's process. */
function typeTest(test: (type: Type) => boolean): (type: Type | undefined) => boolean {
  const known = new Map<Type, boolean>();
  const passes = (type: Type | undefined): boolean => {
    if (type === undefined) return false;
    const result =
      known.get(type) ?? (type.isUnionType() ? type.getTypes().some(passes) : type.isObjectType() && test(type));
    known.set(type, result);
    return result;
  };
  return passes;
}

const isPromise = typeTest((type) => type.getSymbol()?.name === 'Promise');

/** Calls, generator functions, and names that are awaited or passed as arguments. */
function isSuspect(node: Node): boolean {
  if (is.isCallExpression(node) || is.isFunctionExpression(node)) return true;
  if (!is.isIdentifier(node) && !is.isPropertyAccessExpression(node)) return false;
  const { parent } = node;
  return is.isAwaitExpression(parent) || (is.isCallExpression(parent) && parent.expression !== node);
}

/** Whether the value of `outer` may be that of its operand. */
function evaluatesTo(outer: Node, operand: Node): boolean {
  if (is.isConditionalExpression(outer)) return outer.condition !== operand;
  if (!is.isBinaryExpression(outer)) return is.isParenthesizedExpression(outer) || is.isAsExpression(outer);
  const { kind } = outer.operatorToken;
  if (kind === SyntaxKind.AmpersandAmpersandToken) return outer.right === operand;
  return kind === SyntaxKind.QuestionQuestionToken || kind === SyntaxKind.BarBarToken;
}

/** False in async functions and generators, whose callers get the returned task as a result. */
function returnsAsIs(node: Node): boolean {
  if (!is.isFunctionLikeDeclaration(node)) return returnsAsIs(node.parent);
  return !node.forEachChild(({ kind }) => kind === SyntaxKind.AsyncKeyword || kind === SyntaxKind.AsteriskToken);
}

function descendants(node: Node, found: Node[] = []): Node[] {
  found.push(node);
  node.forEachChild((child) => void descendants(child, found));
  return found;
}

function placeOf(node: Node): string {
  const { fileName, text } = node.getSourceFile();
  const code = text.slice(node.getStart(), node.end).split('\n')[0];
  return `${relative('.', fileName)}:${text.slice(0, node.getStart()).split('\n').length}: ${code}`;
}

const directory = resolve(process.argv[2] ?? '.') + sep;
const configFile = join(import.meta.dirname, 'tsconfig.sources.json');
const compiler = new API({ cwd: import.meta.dirname });
try {
  const project = compiler.createSnapshot({ openProjects: [configFile] }).getConfiguredProject(configFile);
  const paths = project?.program.getRootFileNames().filter((path) => resolve(path).startsWith(directory)) ?? [];
  if (project === undefined || paths.length === 0) throw new Error(`${configFile} has no sources in ${directory}`);
  const uses = new TaskUses(project.checker);
  const unrun = paths
    .flatMap((path) => project.program.getSourceFile(path) ?? [])
    .flatMap((file) => uses.unrunIn(file));
  if (unrun.length > 0) {
    const places = unrun.map((node) => `  ${placeOf(node)}\n`).join('');
    process.stderr.write(`tasks that never run; use yield* in a task, and runTask elsewhere:\n${places}`);
    process.exitCode = 1;
  }
} finally {
  compiler.close();
}
