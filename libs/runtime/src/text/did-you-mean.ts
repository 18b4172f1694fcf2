const suggestionsMax = 3;

/** From the closest resemblance to the loosest. */
const resemblances: readonly ((typed: string, name: string) => boolean)[] = [
  (typed, name) => typed === name,
  isNear,
  (typed, name) => Math.min(typed.length, name.length) > 2 && (name.includes(typed) || typed.includes(name)),
];

/** The end of a message about an unknown name: `; did you mean "nodes"?`. Empty where no known name is similar. */
export function didYouMean(typed: unknown, known: readonly string[]): string {
  if (typeof typed !== 'string') return '';
  for (const resembles of resemblances) {
    const names = known.filter((name) => resembles(typed.toLowerCase(), name.toLowerCase())).slice(0, suggestionsMax);
    if (names.length > 0) return `; did you mean "${names.join('" or "')}"?`;
  }
  return '';
}

/** `typed` is the beginning of `name`, or differs from it by a typo: one short stretch between a common beginning and end. */
export function isNear(typed: string, name: string): boolean {
  if (typed.length > 1 && name.startsWith(typed)) return true;
  const [shorter, longer] = [Math.min(typed.length, name.length), Math.max(typed.length, name.length)];
  let [head, tail] = [0, 0];
  while (head < shorter && typed[head] === name[head]) head += 1;
  while (head + tail < shorter && typed.at(-1 - tail) === name.at(-1 - tail)) tail += 1;
  return longer - head - tail <= Math.min(2, longer / 2 + 0.5) && longer > 2;
}
