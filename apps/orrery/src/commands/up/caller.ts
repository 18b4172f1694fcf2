import type { ProcessFacts } from '@orrery/cluster/basics';

const npx = /^npm (exec|x)\b/;
const packageRunner = /^(\S*node )?\S*\b(pnpm|yarn(-[\d.]+)?|bunx)(\.c?js)? (exec |run )?orrery\b/;
const shell = /^(\S*\/|-)?(ba|da|a|z|k)?sh( |$)/;
/** A script that ends with the one command or pipeline that starts the cluster. */
const singleCommand = /^\S+ -c (?!.*\$\()(?=.*orrery)(>&|[^;&`\n])*$/;

/**
 * The process on whose behalf the command runs: `parent` or the first of its ancestors that is more than a go-between. Go-betweens, such as `npx`, `sh -c`
 * and the subshell of `$(…)`, end with the command, and would take the cluster along.
 */
export function callerOf(parent: number, factsOf: (processId: number) => ProcessFacts | undefined): number {
  const facts = factsOf(parent);
  if (facts === undefined || facts.parent === 0) return parent;
  const { command } = facts;
  const isGoBetween = shell.test(command)
    ? singleCommand.test(command) || factsOf(facts.parent)?.command === command
    : [npx, packageRunner].some((pattern) => pattern.test(command));
  return isGoBetween ? callerOf(facts.parent, factsOf) : parent;
}
