import { plain } from '@orrery/runtime';

/** The lines of a log that report the same error. */
export interface LoggedError {
  /** Equal for lines that differ only in times, addresses and ids. */
  readonly id: string;
  readonly text: string;
  readonly count: number;
  /** The error has ended a reconcile. Others may be mere remarks. */
  readonly failsReconcile: boolean;
  readonly isOfConnection: boolean;
}

const lineLengthMax = 4000;
const lastingCount = 6;
const textLengthMax = 240;
/** Of zap, logrus, slog, klog, and the usual loggers of Java, Python and Node. */
const errorLevel = /\bERROR\b|"(level|severity)": ?"error"|\blevel=error\b|^E\d{4} |^\w*[Ee]rror:/;
const connection =
  /dial (tcp|udp)|connection refused|no such host|no route to host|network is unreachable|i\/o timeout|\bdeadline ?exceeded|(failed to|could not|cannot|unable to) connect|ECONNREFUSED|\bENOTFOUND|EAI_AGAIN/i;
/** Any operator with a cache meets these, or works on without its Events. */
const routine = /the object has been modified|already exists|Precondition failed|rejected event|injected fault/;
const errorField = /\berr(?:or)?"?[:=] ?"((?:[^"\\]|\\.)+)"/;

/** The most frequent first. */
export function loggedErrors(log: string): LoggedError[] {
  const errors = log
    .split('\n')
    .map((line) => line.slice(0, lineLengthMax))
    .filter((line) => (errorLevel.test(line) || connection.test(line)) && !routine.test(line))
    .map(errorOf);
  return [...Map.groupBy(errors, ({ id }) => id).values()]
    .map((same) => ({ ...(same.find((one) => one.failsReconcile) ?? (same[0] as LoggedError)), count: same.length }))
    .sort((a, b) => b.count - a.count);
}

/** Any deletion may cause a passing "not found". One that keeps failing reconciles is about something that the spec refers to. */
export function isObjection({ id, count, failsReconcile }: LoggedError): boolean {
  return !/not found/i.test(id) || (failsReconcile && count >= lastingCount);
}

function errorOf(line: string): LoggedError {
  const message =
    errorField.exec(line)?.[1]?.replaceAll('\\"', '"') ??
    /\bmsg"?[:=] ?"((?:[^"\\]|\\.)+)"/.exec(line)?.[1] ??
    line.replace(/^E?\d[\d\s/:.TZ+-]+|\t\{.*/g, '');
  const text = plain(message.replace(/\s+/g, ' ').trim());
  return {
    id: text.replace(/\b[0-9a-f-]{36}\b|\d+/g, '#').slice(0, textLengthMax),
    text: text.slice(0, textLengthMax),
    count: 1,
    failsReconcile: line.includes('Reconciler error'),
    isOfConnection: connection.test(line),
  };
}
