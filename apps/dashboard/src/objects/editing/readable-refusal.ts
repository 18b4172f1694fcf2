import type { Problem } from '../protocol.ts';

/** The API server reports a patched object that it cannot decode as an invalid patch, and quotes the whole object. */
const undecodable = /^Invalid value: "(?:[^"\\]|\\.)*": (.*)$/s;
const expectations: readonly (readonly [goType: RegExp, text: string])[] = [
  [/^u?int/, 'a whole number'],
  [/^bool$/, 'true or false'],
  [/^string$/, 'a string: put it in quotes'],
  [/^\[]/, 'a list'],
];

/** The same refusal with a sentence at each field that it concerns, and without the object. */
export function readableRefusal(problem: Problem): Problem {
  const [, reason] = undecodable.exec(problem.causes?.find(({ field }) => field === 'patch')?.message ?? '') ?? [];
  if (reason === undefined) return problem;
  const causes = [
    ...reason
      .matchAll(/unknown field "([^"]+)"/g)
      .map(([, field = '']) => ({ field, message: 'is not a field of this kind.' })),
    ...reason
      .matchAll(/cannot unmarshal (\w+).* into Go struct field \w*\.(\S+) of type (\S+)/g)
      .map(([, given, field = '', type = '']) => {
        const [, expected] = expectations.find(([goType]) => goType.test(type)) ?? [];
        return { field, message: expected ? `must be ${expected}.` : `cannot be a ${given}.` };
      }),
  ];
  const message = 'The API server cannot read your changes';
  return { ...problem, message: causes.length > 0 ? `${message}.` : `${message}: ${reason}`, causes };
}
