/** `T`, whose durations `Field` may also be numbers of milliseconds, as everywhere in tests. */
export type WithMilliseconds<T, Field extends keyof T> = {
  [Name in keyof T]: Name extends Field ? T[Name] | number : T[Name];
};

/** Writes the numbers among `fields` as durations. Anything else, valid or not, is left to the receiver's check. */
export function withDurationTexts<T>(given: T, fields: readonly (keyof T)[]): T {
  const numbers = fields.filter((name) => typeof given?.[name] === 'number');
  if (numbers.length === 0) return given;
  return { ...given, ...Object.fromEntries(numbers.map((name) => [name, textOf(Number(given[name]))])) };
}

/** A SimulatedPodRule takes nine digits for each unit, which is under 12 days in milliseconds. */
function textOf(milliseconds: number): string {
  return milliseconds < 1e9 ? `${milliseconds}ms` : `${milliseconds / 1_000}s`;
}
