import type { Assignment, Command, Redirection } from 'unbash';
import { builtins, nested, unsimulatedBuiltins } from './builtins.ts';
import { expandText, expandWords } from './expansion.ts';
import { isSimulated } from './known-programs.ts';
import { confirmMissing, pathOf } from './process.ts';
import { type Destination, destinationOf, redirected } from './redirection.ts';
import { commandCost } from './script-run.ts';
import type { Shell } from './shell.ts';
import { NotUnderstood, print, type ShellStep, type Steps, type Stream } from './shell-world.ts';

/** Runs assignments, or a function, builtin or program with its arguments. */
export async function* runSimpleCommand(command: Command, shell: Shell): Steps {
  shell.run.spend(commandCost);
  const assignments = command.prefix.filter((node) => node.type === 'Assignment');
  const argv = yield* argumentsOf(command, shell);
  if (argv[0] === 'exec' && argv.length === 1 && command.redirects.length > 0) throw new NotUnderstood('exec >');
  if (argv.length > 0) return yield* withRedirects(dispatch(argv, assignments, shell), command.redirects, shell);
  return yield* withRedirects(assignAll(assignments, shell), command.redirects, shell);
}

async function* argumentsOf({ name, args }: Command, shell: Shell): AsyncGenerator<ShellStep, string[]> {
  const argv = name ? yield* expandWords([name], shell) : [];
  for (const arg of args) {
    const [program = ''] = argv;
    try {
      if (arg.type === 'Assignment') argv.push(`${arg.name}=${yield* assignedValue(arg, shell)}`);
      else for (const field of yield* expandWords([arg], shell)) argv.push(field);
    } catch (error) {
      const readsArguments = isSimulated(program) || builtins.has(program) || shell.functions.has(program);
      if (!(error instanceof NotUnderstood) || readsArguments || shell.world.local) throw error;
      argv.push(arg.text);
    }
  }
  return argv;
}

async function* assignAll(assignments: readonly Assignment[], shell: Shell): Steps {
  for (const assignment of assignments) shell.variables.set(assignment.name, yield* assignedValue(assignment, shell));
  // The exit code is that of the last command substitution.
  return assignments.some(({ text }) => /\$\((?!\()|`/.test(text)) ? shell.status : 0;
}

async function* assignedValue(assignment: Assignment, shell: Shell): AsyncGenerator<ShellStep, string> {
  const { name, value, index, append } = assignment;
  if (index || value.type === 'ArrayValue') throw new NotUnderstood('arrays');
  return (append ? (shell.get(name) ?? '') : '') + (yield* expandText(value, shell));
}

async function* dispatch(argv: readonly string[], assignments: readonly Assignment[], shell: Shell): Steps {
  const [program = '', ...args] = argv;
  if (unsimulatedBuiltins.has(program)) throw new NotUnderstood(program);
  const own = assignments.length > 0 ? shell.subshell() : shell;
  yield* assignAll(assignments, own);
  for (const { name } of assignments) own.exported.add(name);
  if (shell.functions.has(program)) return yield* callFunction(program, args, own);
  return yield* builtins.get(program)?.(args, own) ?? shell.executor.program(argv, own);
}

async function* callFunction(name: string, args: readonly string[], shell: Shell): Steps {
  const body = shell.functions.get(name)?.body;
  if (body === undefined || body.type === 'CompoundList') throw new NotUnderstood(name);
  const { parameters, hidden: outer } = shell;
  const hidden = new Map<string, string | undefined>();
  shell.hidden = hidden;
  shell.parameters = [parameters[0] ?? 'sh', ...args];
  try {
    const statement = { type: 'Statement', pos: body.pos, end: body.end, command: body, background: false } as const;
    return yield* nested(shell.executor.statements([statement], shell), shell);
  } finally {
    for (const [variable, value] of hidden) {
      if (value === undefined) shell.variables.delete(variable);
      else shell.variables.set(variable, value);
    }
    shell.parameters = parameters;
    shell.hidden = outer;
  }
}

/** Runs `steps`, which have not begun, with their input and output redirected. */
export async function* withRedirects(steps: Steps, redirects: readonly Redirection[], shell: Shell): Steps {
  if (redirects.length === 0) return yield* steps;
  const routes: Record<Stream, Destination> = { stdout: 'stdout', stderr: 'stderr' };
  const { input } = shell;
  try {
    for (const redirect of redirects) {
      if (redirect.type === 'HereDoc') {
        const text = yield* expandText({ parts: redirect.body.parts, value: redirect.body.text }, shell);
        shell.input = Buffer.from(redirect.operator === '<<-' ? text.replace(/^\t+/gm, '') : text);
        continue;
      }
      const target = redirect.target ? yield* expandText(redirect.target, shell) : '';
      if (redirect.type === 'HereString') shell.input = Buffer.from(`${target}\n`);
      else if (redirect.operator !== '<') reroute(routes, redirect, target, shell);
      else if (!(yield* openInput(target, shell))) return 1;
    }
    return yield* redirected(steps, routes, shell);
  } finally {
    shell.input = input;
  }
}

async function* openInput(name: string, shell: Shell): AsyncGenerator<ShellStep, boolean> {
  const source = destinationOf(name, false, shell);
  shell.input = source === 'null' ? new Uint8Array() : await shell.world.files.read(pathOf(name, shell));
  if (shell.input && !shell.world.files.denies?.('read', pathOf(name, shell))) return true;
  if (!shell.input) confirmMissing(pathOf(name, shell), shell);
  yield print(`sh: can't open ${name}: ${shell.input ? 'Permission denied' : 'no such file'}\n`, 'stderr');
  return false;
}

function reroute(
  routes: Record<Stream, Destination>,
  { operator, descriptor }: Extract<Redirection, { type: 'Redirect' }>,
  target: string,
  shell: Shell,
): void {
  const streamOf = (number: string): Stream => {
    if (number !== '1' && number !== '2') throw new NotUnderstood(`file descriptor ${number}`);
    return number === '1' ? 'stdout' : 'stderr';
  };
  if (operator.startsWith('<')) throw new NotUnderstood(operator);
  const named = operator === '>&' ? streamOf(target) : destinationOf(target, operator.endsWith('>>'), shell);
  const destination = named === 'stdout' || named === 'stderr' ? routes[named] : named;
  if (operator.startsWith('&')) Object.assign(routes, { stdout: destination, stderr: destination });
  else routes[streamOf(descriptor ? ('value' in descriptor ? `${descriptor.value}` : '') : '1')] = destination;
}
