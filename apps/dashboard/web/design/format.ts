const units = [
  ['d', 86_400_000],
  ['h', 3_600_000],
  ['m', 60_000],
  ['s', 1000],
] as const;

/** `340ms`, `4.2s`, `3m12s`, `2d4h`. */
export function durationText(ms: number): string {
  if (ms < 1000) return `${Math.max(0, Math.round(ms))}ms`;
  if (ms < 10_000) return `${Number((ms / 1000).toFixed(1))}s`;
  const index = units.findIndex(([, size]) => ms >= size);
  const [unit, size] = units[index] ?? units[3];
  const [nextUnit, nextSize] = units[index + 1] ?? ['', Number.POSITIVE_INFINITY];
  const rest = Math.floor((ms % size) / nextSize);
  return `${Math.floor(ms / size)}${unit}${rest > 0 ? `${rest}${nextUnit}` : ''}`;
}

const timeOfDay = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium', timeZone: 'UTC' });

/** `14:03:27`, in UTC, as objects and commands have their times, and as each field reads one. */
export function timeText(timeMs: number): string {
  return timeOfDay.format(timeMs);
}

const dayOfYear = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'short', timeZone: 'UTC' });

/** `5 May`. */
export function dayText(timeMs: number): string {
  return dayOfYear.format(timeMs);
}

/** `1 change`, `1,204 changes`. */
export function countText(count: number, noun: string): string {
  return `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`;
}

/** Errors of the command line begin in lower case. Only a plain word is capitalized, since a message may begin with a name. */
export function sentence(message: string): string {
  return message.replace(
    /^(the|there|no|nothing|invalid|revision) /,
    (word) => word.charAt(0).toUpperCase() + word.slice(1),
  );
}
