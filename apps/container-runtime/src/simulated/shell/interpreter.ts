import { matchesWildcard } from '@orrery/api/simulation';
import type { AndOr, Case, If, Pipeline, PipelineNode, Statement, TestExpression } from 'unbash';
import { calculate } from './arithmetic.ts';
import { runTrap } from './builtins.ts';
import { binaryHolds, unaryHolds } from './conditions.ts';
import { expandPattern, expandText } from './expansion.ts';
import { runArithmeticFor, runFor, runWhile } from './loops.ts';
import { captured } from './redirection.ts';
import { asCondition, Jump, type Shell, untilExit } from './shell.ts';
import { NotUnderstood, type ShellStep, type Steps } from './shell-world.ts';
import { runSimpleCommand, withRedirects } from './simple-command.ts';

/** Background jobs that nobody has waited for; older ones are dropped. */
const jobsMax = 16;

/** Runs parsed statements. Throws `NotUnderstood`, and `Jump` for who started the shell. */
export async function* runStatements(statements: readonly Statement[], shell: Shell): Steps {
  let status = 0;
  for (const { command, background } of statements) {
    if (background) {
      shell.run.hasJobs = true;
      const job = untilExit(runNode(command, shell.subshell()));
      shell.jobs = [...shell.jobs.slice(1 - jobsMax), shell.world.local?.defer(job) ?? job];
    }
    status = background ? 0 : yield* runNode(command, shell);
    shell.status = status;
  }
  return status;
}

async function* runNode(node: PipelineNode | AndOr, shell: Shell): Steps {
  switch (node.type) {
    case 'Command': {
      const status = yield* runSimpleCommand(node, shell);
      if (shell.onTermination) yield* runTrap(shell);
      return checked(status, shell);
    }
    case 'AndOr':
      return yield* runAndOr(node, shell);
    case 'Pipeline':
      return yield* runPipeline(node, shell);
    case 'If':
      return yield* runIf(node, shell);
    case 'Case':
      return yield* runCase(node, shell);
    case 'While':
      return yield* runWhile(node, shell);
    case 'For':
      return yield* runFor(node, shell);
    case 'ArithmeticFor':
      return yield* runArithmeticFor(node, shell);
    case 'BraceGroup':
      return yield* runStatements(node.body.commands, shell);
    case 'Subshell':
      return checked(yield* untilExit(runStatements(node.body.commands, shell.subshell())), shell);
    case 'Redirected':
      return yield* withRedirects(runNode(node.command, shell), node.redirects, shell);
    case 'TestCommand':
      return checked((yield* holds(node.expression, shell)) ? 0 : 1, shell);
    case 'ArithmeticCommand':
      return checked(calculate(node.expression, shell) === 0 ? 1 : 0, shell);
    case 'Function':
      shell.functions.set(node.name.value, node);
      return 0;
    default:
      throw new NotUnderstood(node.type);
  }
}

/** `set -e`. */
function checked(status: number, shell: Shell): number {
  if (status !== 0 && shell.options.has('e') && shell.conditions === 0) throw new Jump('exit', status);
  return status;
}

async function* runAndOr({ commands, operators }: AndOr, shell: Shell): Steps {
  let status = 0;
  for (const [index, command] of commands.entries()) {
    if (index > 0 && (status === 0) !== (operators[index - 1] === '&&')) continue;
    const steps = runNode(command, shell);
    status = yield* index === commands.length - 1 ? steps : asCondition(steps, shell);
  }
  return status;
}

async function* runPipeline({ commands, prefixes }: Pipeline, shell: Shell): Steps {
  const negations = prefixes.filter(({ type }) => type === 'Negation').length;
  if (negations === 0) return checked(yield* runStages(commands, shell), shell);
  const status = yield* asCondition(runStages(commands, shell), shell);
  return (status === 0) === (negations % 2 === 0) ? 0 : 1;
}

/** One after the other, each with the whole output of the one before. */
async function* runStages(commands: Pipeline['commands'], shell: Shell): Steps {
  const [only] = commands;
  if (only && commands.length === 1) return yield* runNode(only, shell);
  let { input } = shell;
  let status = 0;
  for (const [index, command] of commands.entries()) {
    const steps = untilExit(runNode(command, Object.assign(shell.subshell(), { input })));
    const stage = index < commands.length - 1 ? yield* captured(steps) : { status: yield* steps, output: undefined };
    input = stage.output;
    status = stage.status || (shell.options.has('pipefail') ? status : 0);
  }
  return status;
}

async function* runIf(node: If, shell: Shell): Steps {
  for (const { clause, then } of [node, ...node.elif]) {
    const status = yield* asCondition(runStatements(clause.commands, shell), shell);
    if (status === 0) return yield* runStatements(then.commands, shell);
  }
  return yield* runStatements(node.else?.commands ?? [], shell);
}

async function* runCase({ word, items }: Case, shell: Shell): Steps {
  shell.run.branched = true;
  const text = yield* expandText(word, shell);
  for (const { pattern: patterns, body, terminator = ';;' } of items) {
    for (const pattern of patterns) {
      if (!matchesWildcard(yield* expandPattern(pattern, shell), text)) continue;
      if (terminator !== ';;') throw new NotUnderstood(terminator);
      return yield* runStatements(body.commands, shell);
    }
  }
  return 0;
}

/** `[[ … ]]`. */
async function* holds(node: TestExpression, shell: Shell): AsyncGenerator<ShellStep, boolean> {
  switch (node.type) {
    case 'TestGroup':
      return yield* holds(node.expression, shell);
    case 'TestNot':
      return (yield* holds(node.operand, shell)) === (node.negations.length % 2 === 0);
    case 'TestLogical': {
      const decisive = node.operator === '||';
      for (const operand of node.operands) if ((yield* holds(operand, shell)) === decisive) return decisive;
      return !decisive;
    }
    case 'TestUnary':
      return unaryHolds(node.operator, yield* expandText(node.operand, shell), shell);
    case 'TestBinary': {
      const left = yield* expandText(node.left, shell);
      if (!['=', '==', '!='].includes(node.operator))
        return binaryHolds(left, node.operator, yield* expandText(node.right, shell));
      return matchesWildcard(yield* expandPattern(node.right, shell), left) === (node.operator !== '!=');
    }
  }
}
