import { pathOf, silently } from './process.ts';
import { Jump, type Shell } from './shell.ts';
import { NotUnderstood, type ShellStep, type Steps } from './shell-world.ts';

type Builtin = (args: readonly string[], shell: Shell) => Steps;

/** The status of a `wait` that SIGTERM interrupts. */
const terminated = 143;

/** A builtin that prints nothing and succeeds. */
const simple =
  (act: (args: readonly string[], shell: Shell) => void): Builtin =>
  (args, shell) =>
    silently(() => {
      act(args, shell);
      return 0;
    });

const ignored = simple(() => {});

const leave = (kind: 'exit' | 'return') =>
  simple(([code], { status }) => {
    throw new Jump(kind, Number(code ?? status) & 255);
  });

const leaveLoop = (kind: 'break' | 'continue') =>
  simple(([loops = '1']) => {
    throw new Jump(kind, Number(loops));
  });

const declare = (before: (name: string, shell: Shell) => void) =>
  simple((args, shell) => {
    for (const arg of args) {
      const [, name, value] = /^(\w+)(?:=(.*))?$/s.exec(arg) ?? [];
      if (name === undefined) throw new NotUnderstood(arg);
      before(name, shell);
      if (value !== undefined) shell.variables.set(name, value);
    }
  });

const source: Builtin = async function* ([name = ''], shell) {
  const content = await shell.world.files.read(pathOf(name, shell));
  if (content === undefined) throw new NotUnderstood(`the script ${name}`);
  return yield* nested(evaluate(new TextDecoder().decode(content), shell), shell);
};

/** Commands that change the shell itself. */
export const builtins: ReadonlyMap<string, Builtin> = new Map<string, Builtin>([
  ...[':', 'umask', 'ulimit', 'shopt'].map((name) => [name, ignored] as const),
  ['trap', simple(setTrap)],
  ['exit', leave('exit')],
  ['return', leave('return')],
  ['break', leaveLoop('break')],
  ['continue', leaveLoop('continue')],
  ['export', declare((name, { exported }) => exported.add(name))],
  ['readonly', declare(() => {})],
  ['local', declare((name, { hidden, variables }) => hidden?.has(name) || hidden?.set(name, variables.get(name)))],
  ['.', source],
  ['source', source],
  ['eval', (args, shell) => deeper(evaluate(args.join(' '), shell), shell)],
  ['set', simple(setOptions)],
  [
    'unset',
    simple((names, { variables }) => {
      for (const name of names) variables.delete(name);
    }),
  ],
  [
    'cd',
    simple(([name = '/'], shell) => {
      shell.workingDir = pathOf(name, shell);
    }),
  ],
  [
    'shift',
    simple(([count = '1'], shell) => {
      shell.parameters = shell.parameters.toSpliced(1, Number(count));
    }),
  ],
  [
    'wait',
    async function* (args, shell) {
      let status = 0;
      for (const job of shell.jobs.splice(args.length === 0 ? 0 : -1)) {
        status = yield* interruptible(job, shell.interruption);
        if (shell.interruption?.aborted) return terminated;
      }
      return args.length === 0 ? 0 : status;
    },
  ],
  [
    'exec',
    async function* (args, shell) {
      if (args.length === 0) return 0;
      const status = yield* shell.executor.program(args, shell);
      throw new Jump('exit', status);
    },
  ],
]);

/** Builtins whose effects are not simulated. */
export const unsimulatedBuiltins: ReadonlySet<string> = new Set(
  'read declare typeset let getopts mapfile readarray alias'.split(' '),
);

/** Of shells, functions, `eval` and wrappers in each other. */
export const depthMax = 32;

/** Runs a function or a sourced file, which `return` leaves. */
export async function* nested(steps: Steps, shell: Shell): Steps {
  try {
    return yield* deeper(steps, shell);
  } catch (jump) {
    if (jump instanceof Jump && jump.kind === 'return') return jump.value;
    throw jump;
  }
}

async function* deeper(steps: Steps, shell: Shell): Steps {
  if (shell.depth >= depthMax) throw new NotUnderstood('recursion');
  shell.depth++;
  try {
    return yield* steps;
  } finally {
    shell.depth--;
  }
}

/** Runs the trap, if SIGTERM has arrived. A shell does that between two commands. */
export async function* runTrap(shell: Shell): AsyncGenerator<ShellStep, void> {
  if (shell.onTermination && shell.world.termination?.take())
    yield* deeper(evaluate(shell.onTermination, shell), shell);
}

function setTrap(args: readonly string[], shell: Shell): void {
  const [action, ...signals] = args.filter((arg) => arg !== '--');
  if (signals.some((name) => /^((SIG)?TERM|15)$/i.test(name)))
    shell.onTermination = action === '-' ? undefined : action;
}

async function* interruptible(job: Steps, until: AbortSignal | undefined): Steps {
  while (!until?.aborted) {
    const { done, value } = await job.next();
    if (done) return value;
    yield value.do === 'sleep' && until ? { ...value, until } : value;
  }
  return terminated;
}

function evaluate(text: string, shell: Shell): Steps {
  return shell.executor.statements(shell.executor.parse(text, shell).commands, shell);
}

/** Applies the options of `set` or of the shell's command line, and returns the arguments after them. */
export function takeOptions(args: readonly string[], options: Set<string>): string[] {
  const rest = [...args];
  while (/^[-+]./.test(rest[0] ?? '')) {
    const flag = rest.shift() ?? '';
    if (flag === '--') break;
    if (flag.startsWith('--')) continue;
    for (const letter of flag.slice(1)) {
      const long = letter === 'o' ? (rest.shift() ?? '') : letter;
      const option = long === 'errexit' ? 'e' : long === 'nounset' ? 'u' : long;
      if (flag.startsWith('-')) options.add(option);
      else options.delete(option);
    }
  }
  return rest;
}

function setOptions(args: readonly string[], shell: Shell): void {
  const rest = takeOptions(args, shell.options);
  if (rest.length > 0 || args.includes('--')) shell.parameters = [shell.parameters[0] ?? 'sh', ...rest];
}
