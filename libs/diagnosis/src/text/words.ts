const lineLengthMax = 700;
const listedMax = 3;

/** Text from a cluster as one line that is safe for a terminal. A long one loses its middle, since wrapped errors end with their cause. */
export function oneLine(text: string, lengthMax = lineLengthMax): string {
  const line = String(text)
    .replace(/\p{Cc}\[[\d;]{0,32}m/gu, '')
    .replace(/[\p{Cc}\p{Bidi_Control}\s]+/gu, ' ')
    .trim();
  if (line.length <= lengthMax) return line;
  // Short words are not cut.
  const start = line.slice(0, lengthMax / 2).replace(/ \S{0,15}$/, '');
  return `${start} … ${line.slice(3 - lengthMax / 2).replace(/^\S{0,15} /, '')}`;
}

/** `1 pod`, `2 pods`. */
export function counted(count: number, noun: string, plural = `${noun}s`): string {
  return `${count} ${count === 1 ? noun : plural}`;
}

/** `a, b and c`, or `a, b, c and 4 more`. */
export function listText(items: readonly string[]): string {
  const shown = items.length > listedMax ? [...items.slice(0, listedMax), `${items.length - listedMax} more`] : items;
  return shown.length < 2 ? shown.join('') : `${shown.slice(0, -1).join(', ')} and ${shown.at(-1)}`;
}

/** `45s`, `11m`, `3h`, `2d`. */
export function ageText(ms: number): string {
  const seconds = Math.floor(ms / 1_000);
  if (seconds < 120) return `${seconds}s`;
  if (seconds < 7_200) return `${Math.floor(seconds / 60)}m`;
  return seconds < 172_800 ? `${Math.floor(seconds / 3_600)}h` : `${Math.floor(seconds / 86_400)}d`;
}

/** `app=web,tier=front`. */
export function labelsText(labels: Readonly<Record<string, string>>): string {
  return Object.entries(labels)
    .map(([key, value]) => `${key}=${value}`)
    .join(',');
}
