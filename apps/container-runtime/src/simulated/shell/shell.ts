import type { ParsedScript, Function as ShellFunction, Statement } from 'unbash';
import type { Process } from './process.ts';
import { NotUnderstood, type Steps } from './shell-world.ts';

/** How a shell runs what is not its own business. */
export interface Executor {
  program(argv: readonly string[], process: Process): Steps;
  /** Statements in `shell` itself. */
  statements(statements: readonly Statement[], shell: Shell): Steps;
  parse(text: string, process: Process): ParsedScript;
}

/** `exit`, `return`, `break` and `continue` on their way to the construct that they leave. `value`: the exit code, or how many loops. */
export class Jump {
  constructor(
    readonly kind: 'exit' | 'return' | 'break' | 'continue',
    readonly value: number,
  ) {}
}

/** Their values differ from run to run, or say what the image's shell is. */
const unpredictable = /^(S?RANDOM|SECONDS|EPOCH\w+|E?UID|PPID|PIPESTATUS|BASH\w*|LINENO|OSTYPE)$/;

/** The state of one running shell. It is the `Process` of its builtins. */
export class Shell implements Process {
  readonly world: Process['world'];
  readonly run: Process['run'];
  workingDir: string;
  input: Uint8Array | undefined;
  depth: number;
  variables: Map<string, string>;
  exported: Set<string>;
  functions = new Map<string, ShellFunction>();
  /** `e`, `u`, `pipefail`. */
  options = new Set<string>();
  /** Started with `&`. They run when the script waits for them. */
  jobs: Steps[] = [];
  /** Of the function that runs: what its `local` variables hide. */
  hidden: Map<string, string | undefined> | undefined;
  /** How many conditions it is inside of; `set -e` applies only outside. */
  conditions = 0;
  status = 0;
  /** What `trap` has set for SIGTERM. A subshell does not get the signal. */
  onTermination: string | undefined;

  /** `parameters`: `$0`, `$1`, … */
  constructor(
    readonly executor: Executor,
    process: Process,
    public parameters: readonly string[],
  ) {
    this.world = process.world;
    this.run = process.run;
    this.workingDir = process.workingDir;
    this.input = process.input;
    this.depth = process.depth;
    this.variables = new Map(Object.entries(process.env));
    this.exported = new Set(this.variables.keys());
  }

  get env(): Record<string, string> {
    return Object.fromEntries([...this.variables].filter(([name]) => this.exported.has(name)));
  }

  get(name: string): string | undefined {
    if (/^\d+$/.test(name)) return this.parameters[Number(name)];
    if (name === '?') return String(this.status);
    if (name === '#') return String(this.parameters.length - 1);
    if (name === '@' || name === '*') return this.parameters.slice(1).join(' ');
    if (name === '$' || name === '!') return '1';
    if (name === 'PWD') return this.workingDir;
    if (!this.variables.has(name) && unpredictable.test(name)) throw new NotUnderstood(`$${name}`);
    return this.variables.get(name);
  }

  /** Aborts when a trap is due. */
  get interruption(): AbortSignal | undefined {
    return this.onTermination ? this.world.termination?.signal : undefined;
  }

  subshell(): Shell {
    this.run.spend(this.variables.size * 8);
    const copy = new Shell(this.executor, this, this.parameters);
    copy.variables = new Map(this.variables);
    copy.functions = new Map(this.functions);
    copy.options = new Set(this.options);
    copy.conditions = this.conditions;
    copy.status = this.status;
    return copy;
  }
}

/** Runs `steps` as a process of their own: `exit` ends only them. */
export async function* untilExit(steps: Steps): Steps {
  try {
    return yield* steps;
  } catch (jump) {
    if (!(jump instanceof Jump)) throw jump;
    return jump.kind === 'exit' || jump.kind === 'return' ? jump.value : 0;
  }
}

/** Runs `steps` whose exit code decides what runs next. */
export async function* asCondition(steps: Steps, shell: Shell): Steps {
  shell.run.branched = true;
  shell.conditions++;
  try {
    shell.status = yield* steps;
    return shell.status;
  } finally {
    shell.conditions--;
  }
}
