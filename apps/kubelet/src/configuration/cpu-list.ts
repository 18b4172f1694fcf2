const cpusMax = 8192;

/** The numbers of a list as Linux writes it: `0-3,8`. Undefined where it is none. */
export function parseCpuList(text: string): number[] | undefined {
  const numbers = new Set<number>();
  for (const range of text.trim() === '' ? [] : text.split(',')) {
    const [, first, last = first] = /^(\d+)(?:-(\d+))?$/.exec(range.trim()) ?? [];
    if (!(Number(first) <= Number(last) && Number(last) < cpusMax)) return undefined;
    for (let number = Number(first); number <= Number(last); number++) numbers.add(number);
  }
  return [...numbers].sort((a, b) => a - b);
}
