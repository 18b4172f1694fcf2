import { check } from './checker/checker.ts';
import { FunctionTable } from './checker/function-table.ts';
import { checkLiterals } from './checker/literal-checks.ts';
import { CompiledExpression } from './compiled-expression.ts';
import type { CelLibrary } from './library/cel-function.ts';
import { kubernetesLibraries, unavailableLibraries } from './library/kubernetes-libraries.ts';
import { CelCompileError } from './syntax/cel-issue.ts';
import { parse } from './syntax/parser.ts';
import { type CelType, openObjectType, runtimeTypeText, types, typeText } from './types/cel-type.ts';
import { TypeValue } from './values/cel-value.ts';

/** What `compile` asks of an expression beyond being correct. */
export interface CompileOptions {
  /** Types of which the result must have exactly one; `dyn` is none of them unless it is listed. Default: any. */
  readonly results?: readonly CelType[];
}

/** The expression compiles, but its result has the wrong type: `must evaluate to bool but got dyn`. */
export class CelResultTypeError extends Error {
  override readonly name = 'CelResultTypeError';

  constructor(
    readonly expression: string,
    readonly wanted: readonly CelType[],
    readonly found: CelType,
  ) {
    const names = wanted.map(runtimeTypeText);
    const expected = names.length === 1 ? names[0] : `one of [${names.join(' ')}]`;
    super(`must evaluate to ${expected} but got ${runtimeTypeText(found)}`);
  }
}

interface Declarations {
  readonly functions: FunctionTable;
  readonly variables: ReadonlyMap<string, CelType>;
  readonly structs: ReadonlyMap<string, CelType>;
  readonly hasBindings?: boolean;
  /** Libraries that only the `stored` expressions may call. */
  readonly unavailable?: readonly CelLibrary[];
  readonly stored?: ReadonlySet<string>;
}

const typeNames: readonly (readonly [string, CelType])[] = [
  ['bool', types.bool],
  ['int', types.int],
  ['uint', types.uint],
  ['double', types.double],
  ['string', types.string],
  ['bytes', types.bytes],
  ['list', types.list(types.dyn)],
  ['map', types.map(types.dyn, types.dyn)],
  ['null_type', types.null],
  ['type', types.type()],
  ['optional_type', types.optional(types.dyn)],
  ['google.protobuf.Timestamp', types.timestamp],
  ['google.protobuf.Duration', types.duration],
];
const typeConstants = new Map(typeNames.map(([name]) => [name, new TypeValue(name)]));
const typeVariables = new Map(typeNames.map(([name, type]) => [name, types.type(type)]));

/** What expressions may name: variables, functions and types. Immutable. */
export class CelEnvironment {
  private constructor(private readonly declared: Declarations) {}

  /** Kubernetes' libraries and no variables. */
  static readonly kubernetes = new CelEnvironment({
    functions: new FunctionTable(kubernetesLibraries),
    variables: new Map(),
    structs: new Map(),
  });

  /** The same with more variables, by name: `object`, `oldObject`, also with dots (`authorizer.requestResource`). */
  with(variables: Readonly<Record<string, CelType>>): CelEnvironment {
    return new CelEnvironment({
      ...this.declared,
      variables: new Map([...this.declared.variables, ...Object.entries(variables)]),
    });
  }

  withLibrary(library: CelLibrary): CelEnvironment {
    const functions = new FunctionTable([...this.declared.functions.overloads, ...library]);
    return new CelEnvironment({ ...this.declared, functions });
  }

  /** Types that expressions may construct: `JSONPatch{op: "add", …}`. An open type allows the names below it too: `Object.spec{…}`. */
  withStructs(structs: Readonly<Record<string, CelType>>): CelEnvironment {
    return new CelEnvironment({
      ...this.declared,
      structs: new Map([...this.declared.structs, ...Object.entries(structs)]),
    });
  }

  /** The same with the `cel.bind` macro. */
  withBindings(): CelEnvironment {
    return new CelEnvironment({ ...this.declared, hasBindings: true });
  }

  /**
   * For validating a write `inRelease`: only the libraries of that release, and those in `granted`. The `stored` expressions, which the old object
   * has already (trimmed), keep all libraries.
   */
  forNewExpressions(stored: ReadonlySet<string>, granted: readonly CelLibrary[] = []): CelEnvironment {
    const unavailable = unavailableLibraries().filter((library) => !granted.includes(library));
    return new CelEnvironment({ ...this.declared, unavailable, stored });
  }

  variable(name: string): CelType | undefined {
    return this.declared.variables.get(name);
  }

  /** Throws `CelCompileError`, or `CelResultTypeError` where only the type of the result is wrong. */
  compile(expression: string, { results }: CompileOptions = {}): CompiledExpression {
    const { variables, structs, hasBindings = false } = this.declared;
    const functions = this.functionsFor(expression);
    const root = parse(expression, { sortBy: functions.has('@sortByAssociatedKeys'), bind: hasBindings });
    const checked = check(expression, root, {
      functions,
      variable: (name) => variables.get(name) ?? typeVariables.get(name),
      structType: (name) => structs.get(name) ?? openStruct(name, structs),
    });
    const issues = checkLiterals(root);
    if (issues.length > 0) throw new CelCompileError(expression, issues);
    const compiled = new CompiledExpression(expression, checked, typeConstants, variables.get('self') ?? types.dyn);
    const { resultType } = compiled;
    if (results !== undefined && !results.some((type) => typeText(type) === typeText(resultType))) {
      throw new CelResultTypeError(expression, results, resultType);
    }
    return compiled;
  }

  private functionsFor(expression: string): FunctionTable {
    const { functions, unavailable = [], stored } = this.declared;
    if (stored?.has(expression.trim())) return functions;
    return unavailable.reduce((table, library) => table.without(library), functions);
  }
}

function openStruct(name: string, structs: ReadonlyMap<string, CelType>): CelType | undefined {
  const root = structs.get(name.split('.')[0] ?? '');
  return root?.kind === 'object' && root.open ? openObjectType(name) : undefined;
}
