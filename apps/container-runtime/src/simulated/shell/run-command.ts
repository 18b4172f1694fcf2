import { depthMax, takeOptions } from './builtins.ts';
import { runStatements } from './interpreter.ts';
import { isEnv, isShell, isUtility, simulatedProgram } from './known-programs.ts';
import { parseScript } from './parse-script.ts';
import { fail, type Process, pathOf } from './process.ts';
import { realGrep } from './real-grep.ts';
import { ScriptRun } from './script-run.ts';
import { type Executor, Shell, untilExit } from './shell.ts';
import { NotUnderstood, print, type ShellStep, type ShellWorld, type Steps, unknownOutput } from './shell-world.ts';

/** An exit code, or `healthy`: the command counts as a program of the image that does its job, whatever that is. */
export type Outcome = number | 'healthy';

/** Who waits for a command: nobody (`server`), the kubelet (`task`: init container, Job, probe, hook), or the client of an `exec`. */
export type Role = 'server' | 'task' | 'client';

/** Characters of a script that a message repeats. */
const quoteLengthMax = 200;

const executor: Executor = { program: runProgram, statements: runStatements, parse: parseScript };

/** Runs a command as far as it is understood. */
export async function* runCommand(
  argv: readonly string[],
  world: ShellWorld,
  role: Role,
): AsyncGenerator<ShellStep, Outcome> {
  const run = new ScriptRun(role === 'client');
  const { env, workingDir } = world;
  const steps = runProgram(argv, { world, run, env, workingDir, input: undefined, depth: 0 });
  if (world.local) return yield* steps;
  try {
    const status = yield* steps;
    const outcome = outcomeOf(status, run, role);
    if (status !== 0 && outcome === 'healthy') world.noteGap?.(`its script's exit code ${status} was not trusted`);
    return outcome;
  } catch (error) {
    if (!(error instanceof NotUnderstood)) throw error;
    world.noteGap?.(
      `its script stopped at something that is not simulated (${error.message.slice(0, quoteLengthMax)})`,
    );
    return run.ruledFailure ?? (run.realStatus || 'healthy');
  }
}

export function notRun(program: string): string {
  return `${JSON.stringify(program.slice(0, quoteLengthMax))} was not run`;
}

/** A script that names an unknown program fails only where no assumption can have led to the failure, or where a local pod can have. */
function outcomeOf(status: number, run: ScriptRun, role: Role): Outcome {
  if (run.names === 'simulated' || (status !== 0 && run.ruledFailure !== undefined)) return status;
  if (status === 0) return run.names === 'utilities' ? 0 : 'healthy';
  const mayBeAssumed = run.branched && run.realStatus === undefined;
  return mayBeAssumed || (role === 'server' && run.ranUnknown) ? 'healthy' : status;
}

async function* runProgram(argv: readonly string[], caller: Process): Steps {
  const [program = '', ...args] = argv;
  const { world, run, env, workingDir, input, depth } = caller;
  if (depth >= depthMax) throw new NotUnderstood('recursion');
  const process = { world, run, env, workingDir, input, depth: depth + 1 };
  const real = world.local?.run(argv, process);
  if (real) return yield* real;
  const response = world.respond(argv);
  if (response) {
    if (response.stdout) yield print(response.stdout);
    if (response.stderr) yield print(response.stderr, 'stderr');
    if (response.exitCode) run.ruledFailure = response.exitCode;
    return response.exitCode ?? 0;
  }
  if (isShell(program)) return yield* runShell(args, process);
  if (isEnv(program)) return yield* runEnv(args, process);
  const simulated = simulatedProgram(program);
  if (simulated) return yield* counted(simulated(args, process), run);
  const hasRealOutput = run.realStatus !== undefined || world.local !== undefined;
  const grep = hasRealOutput && /(^|bin\/)grep$/.test(program) && (await realGrep(args, process));
  if (grep) return yield* counted(grep, run);
  const script = program.includes('/') ? await readScript(program, process) : undefined;
  const obstacle =
    program.includes('/') && !world.local ? await obstacleTo(pathOf(program, process), world) : undefined;
  if (obstacle) return yield* fail(`sh: ${program}: ${obstacle}\n`, obstacle === 'permission denied' ? 126 : 127);
  const [, interpreter] = /^#!\s*(?:\S*\/env\s+)?(\S+)/.exec(script ?? '') ?? [];
  if (interpreter !== undefined && isShell(interpreter)) return yield* runShell(argv, process);
  run.name(isUtility(program) ? 'utilities' : 'unknown');
  run.ranUnknown ||= !isUtility(program);
  run.guesses++;
  world.noteGap?.(notRun(program));
  world.local?.skip(program);
  world.files.markUnknownWrites();
  yield unknownOutput;
  return 0;
}

/** Why the file certainly cannot be executed. */
export async function obstacleTo(path: string, { files }: Pick<ShellWorld, 'files'>): Promise<string | undefined> {
  if (await files.read(path)) return files.denies?.('execute', path) ? 'permission denied' : undefined;
  return files.absence(path) === 'missing' && files.isReadOnly(path) ? 'no such file or directory' : undefined;
}

async function* runShell(args: readonly string[], process: Process): Steps {
  const options = new Set<string>();
  const [first, ...rest] = takeOptions(args, options);
  if (first === undefined || options.has('s')) {
    if (process.input) throw new NotUnderstood('a script on stdin');
    yield { do: 'echoInput' };
    return 0;
  }
  const isInline = options.has('c');
  const text = isInline ? first : await readScript(first, process);
  if (text === undefined) throw new NotUnderstood(`the script ${first}`);
  if (!isInline && process.world.files.denies?.('read', pathOf(first, process)))
    return yield* fail(`sh: can't open '${first}': Permission denied\n`, 2);
  const shell = new Shell(executor, process, isInline ? (rest.length > 0 ? rest : ['sh']) : [first, ...rest]);
  shell.options = options;
  return yield* untilExit(runStatements(parseScript(text, process).commands, shell));
}

async function* runEnv(args: readonly string[], process: Process): Steps {
  const count = args.findIndex((arg) => !/^\w+=/.test(arg));
  const pairs = args.slice(0, count < 0 ? args.length : count).map((arg) => arg.split(/=(.*)/s, 2));
  const env = { ...process.env, ...Object.fromEntries(pairs) };
  return yield* runProgram(count < 0 ? ['printenv'] : args.slice(count), { ...process, env });
}

async function readScript(name: string, process: Process): Promise<string | undefined> {
  const content = await process.world.files.read(pathOf(name, process));
  return content && new TextDecoder().decode(content);
}

/** Charges the run for what a program prints. */
async function* counted(steps: Steps, run: ScriptRun): Steps {
  for (;;) {
    const { done, value } = await steps.next();
    if (done) return value;
    if (value.do === 'print') run.spend(value.bytes.length + 64);
    yield value;
  }
}
