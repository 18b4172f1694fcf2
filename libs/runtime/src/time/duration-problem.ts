const number = String.raw`(?:\d+(?:\.\d*)?|\.\d+)`;
const lastPart = new RegExp(`^[+-]?(?:${number}(?:ns|us|µs|ms|s|m|h)(?=[\\d.]))*${number}([^\\d.]*)`);

/** Why a text is no duration, in Go's words. */
export function durationProblem(text: string): string {
  const unit = lastPart.exec(text)?.[1];
  const shown = JSON.stringify(text);
  if (unit === undefined) return `time: invalid duration ${shown}`;
  return unit === ''
    ? `time: missing unit in duration ${shown}`
    : `time: unknown unit ${JSON.stringify(unit)} in duration ${shown}`;
}
