import { type ArithmeticFor, type CompoundList, type For, forEachChild, type SyntaxNode, type While } from 'unbash';
import { calculate } from './arithmetic.ts';
import { runTrap } from './builtins.ts';
import { expandWords } from './expansion.ts';
import { commandCost } from './script-run.ts';
import { asCondition, Jump, type Shell } from './shell.ts';
import { NotUnderstood, type ShellStep, type Steps } from './shell-world.ts';

/** Prepares a round, and says whether there is one. */
type NextRound = () => AsyncGenerator<ShellStep, boolean> | boolean;

export async function* runWhile({ kind, clause, body }: While, shell: Shell): Steps {
  if (isEndless(kind, clause, body, shell)) return yield* repeatForever(body, shell);
  return yield* repeat(body, shell, async function* () {
    const { guesses } = shell.run;
    const status = yield* asCondition(shell.executor.statements(clause.commands, shell), shell);
    const goesOn = (status === 0) === (kind === 'while');
    if (goesOn && shell.run.guesses > guesses) throw new NotUnderstood('what the loop waits for');
    return goesOn;
  });
}

export async function* runFor({ name, wordlist, body }: For, shell: Shell): Steps {
  const values = wordlist ? yield* expandWords(wordlist, shell) : shell.parameters.slice(1);
  let next = 0;
  return yield* repeat(body, shell, () => {
    const value = values[next++];
    if (value !== undefined) shell.variables.set(name.value, value);
    return value !== undefined;
  });
}

export function runArithmeticFor({ initialize, test, update, body }: ArithmeticFor, shell: Shell): Steps {
  let advance = initialize;
  return repeat(body, shell, () => {
    if (advance) calculate(advance, shell);
    advance = update;
    return test === undefined || calculate(test, shell) !== 0;
  });
}

/** A round that relies on an assumed result and then sleeps is a retry. What it waits for will never change here, so the wait counts as over. */
async function* repeat(body: CompoundList, shell: Shell, nextRound: NextRound): Steps {
  const { run } = shell;
  run.branched = true;
  let status = 0;
  for (let isRetry = false; ;) {
    run.spend(commandCost);
    const next = nextRound();
    if (!(typeof next === 'boolean' ? next : yield* next)) return status;
    if (isRetry) throw new NotUnderstood('what the loop waits for');
    const { guesses, sleeps } = run;
    try {
      status = yield* shell.executor.statements(body.commands, shell);
    } catch (jump) {
      if (!(jump instanceof Jump) || jump.kind === 'exit' || jump.kind === 'return') throw jump;
      if (jump.value > 1) throw new Jump(jump.kind, jump.value - 1);
      if (jump.kind === 'break') return 0;
      status = 0;
    }
    isRetry = run.guesses > guesses && run.sleeps > sleeps;
  }
}

/** A round that does not sleep is the last one that is shown: the loop would only burn CPU. */
async function* repeatForever(body: CompoundList, shell: Shell): Steps {
  for (let sleeps = -1; shell.run.sleeps > sleeps;) {
    sleeps = shell.run.sleeps;
    yield* shell.executor.statements(body.commands, shell);
  }
  for (;;) {
    yield { do: 'sleep', duration: 'forever', until: shell.interruption };
    yield* runTrap(shell);
  }
}

/** `while true`, with nothing in its body that could leave it. */
function isEndless(kind: While['kind'], clause: CompoundList, body: CompoundList, shell: Shell): boolean {
  const [{ command } = { command: undefined }, ...more] = clause.commands;
  if (more.length > 0 || command?.type !== 'Command') return false;
  const always = kind === 'while' ? ['true', ':', '/bin/true'] : ['false'];
  return always.includes(command.name?.text ?? '') && !mayJump(body, shell);
}

function mayJump(node: SyntaxNode, shell: Shell): boolean {
  const name = node.type === 'Command' ? (node.name?.value ?? '') : '';
  let found = /^(break|continue|exit|return|exec)$/.test(name) || shell.functions.has(name);
  forEachChild(node, (child) => {
    found ||= mayJump(child, shell);
  });
  return found;
}
