import { isObject, type OptionProblem, type OptionRules, rule, unknownNames, valueProblems } from './option-rules.ts';

type ErrorClass = new (message: string) => Error;

/** Checks the options of the function `subject`. In plain JavaScript a wrong one would otherwise look like a test that passes. */
export function checkOptions(subject: string, options: unknown, rules: OptionRules, error?: ErrorClass): void {
  reportProblems(problemsOf(subject, options, rules), error);
}

/** As `checkOptions`, for a function that was released without a check: every problem is a warning. */
export function warnOfOptions<Options>(subject: string, options: Options, rules: OptionRules<NoInfer<Options>>): void {
  reportProblems(problemsOf(subject, options, rules).map((problem) => ({ ...problem, isWarning: true })));
}

/** Throws the first problem that is not a warning. Without one, it emits each as a process warning named `OptionWarning`. */
export function reportProblems(problems: readonly OptionProblem[], error: ErrorClass = TypeError): void {
  const fatal = problems.find(({ isWarning }) => !isWarning);
  if (fatal) throw new error(fatal.message);
  for (const { message } of problems) process.emitWarning(message, 'OptionWarning');
}

function problemsOf(subject: string, options: unknown, rules: OptionRules): OptionProblem[] {
  if (!isObject(options)) return rule.that('an object of options', isObject)(options, `${subject}: the argument`);
  return [
    ...unknownNames(subject, Object.keys(options), Object.keys(rules)),
    ...valueProblems(options, rules, `${subject}: `),
  ];
}
