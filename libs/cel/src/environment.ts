import type { CheckedExpression } from './checker/checked-expression.ts';
import { check } from './checker/checker.ts';
import { checkFormats } from './checker/format-checks.ts';
import { FunctionTable } from './checker/function-table.ts';
import { checkLiterals } from './checker/literal-checks.ts';
import { CompiledExpression } from './compiled-expression.ts';
import { checkConstants } from './evaluator/constant-checks.ts';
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
   * has already (trimmed), keep all libraries, and are spared the checks that earlier releases of Orrery lacked.
   */
  forNewExpressions(stored: ReadonlySet<string>, granted: readonly CelLibrary[] = []): CelEnvironment {
    const unavailable = unavailableLibraries().filter((library) => !granted.includes(library));
    return new CelEnvironment({ ...this.declared, unavailable, stored });
  }

  variable(name: string): CelType | undefined {
    return this.declared.variables.get(name);
  }

  /** Throws `CelCompileError`, `CelResultTypeError` where only the type of the result is wrong, and for a new expression `CelProgramError`. */
  compile(expression: string, { results }: CompileOptions = {}): CompiledExpression {
    const { variables, stored } = this.declared;
    const isNew = stored !== undefined && !stored.has(expression.trim());
    const checked = this.check(expression, isNew);
    const compiled = new CompiledExpression(expression, checked, typeConstants, variables.get('self') ?? types.dyn);
    const { resultType } = compiled;
    // A stored policy may also get its widened type from one of its variables.
    const mayBeWidened = checked.isWidened || (stored === undefined && compiled.variables().has('variables'));
    const isTolerated = !isNew && mayBeWidened && resultType.kind === 'dyn';
    if (results !== undefined && !isTolerated && !results.some((type) => typeText(type) === typeText(resultType))) {
      throw new CelResultTypeError(expression, results, resultType);
    }
    if (isNew) checkConstants(checked);
    return compiled;
  }

  private check(expression: string, isNew: boolean): CheckedExpression {
    const { variables, structs, hasBindings: bind = false, unavailable = [] } = this.declared;
    const functions = (isNew ? unavailable : []).reduce(
      (table, library) => table.without(library),
      this.declared.functions,
    );
    const root = parse(expression, { sortBy: functions.has('@sortByAssociatedKeys'), bind, isStored: !isNew });
    const checked = check(expression, root, {
      functions,
      variable: (name) => variables.get(name) ?? typeVariables.get(name),
      structType: (name) => structs.get(name) ?? openStruct(name, structs),
    });
    const issues = [...checkLiterals(checked, isNew), ...(isNew ? checkFormats(checked) : [])];
    if (issues.length > 0) throw new CelCompileError(expression, issues);
    return checked;
  }
}

function openStruct(name: string, structs: ReadonlyMap<string, CelType>): CelType | undefined {
  const root = structs.get(name.split('.')[0] ?? '');
  return root?.kind === 'object' && root.open ? openObjectType(name) : undefined;
}
