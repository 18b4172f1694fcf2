import { isObject, type OptionProblem, type OptionRules, rule, unknownNames, valueProblems } from './option-rules.ts';

type ErrorClass = new (message: string) => Error;

/** Checks the options of the function `subject`. In plain JavaScript a wrong one would otherwise look like a test that passes. */
export function checkOptions(subject: string, options: unknown, rules: OptionRules, error?: ErrorClass): void {
  reportProblems(problemsOf(subject, options, rules), error);
}

/** Throws the first problem. */
export function reportProblems([first]: readonly OptionProblem[], error: ErrorClass = TypeError): void {
  if (first) throw new error(first.message);
}

function problemsOf(subject: string, options: unknown, rules: OptionRules): OptionProblem[] {
  if (!isObject(options)) return rule.that('an object of options', isObject)(options, `${subject}: the argument`);
  return [
    ...unknownNames(subject, Object.keys(options), Object.keys(rules)),
    ...valueProblems(options, rules, `${subject}: `),
  ];
}
