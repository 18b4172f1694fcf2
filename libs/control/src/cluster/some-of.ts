const namesMax = 5;

/** For a message: `a, b, c, d, e and 2 more`. */
export function someOf(all: Iterable<string>): string {
  const names = [...all];
  return names.slice(0, namesMax).join(', ') + (names.length > namesMax ? ` and ${names.length - namesMax} more` : '');
}
