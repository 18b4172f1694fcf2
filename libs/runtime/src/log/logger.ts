/** What is written: lines of this level and above. */
export type LogLevel = 'debug' | 'info' | 'warn' | 'error' | 'silent';

/** Structured data of a log line. Errors go under `error`. */
export type LogFields = Readonly<Record<string, unknown>>;

/** Log lines are events: `message` is a constant, data goes into `fields`. */
export interface Logger {
  /** Logs a detail for debugging. */
  debug(message: string, fields?: LogFields): void;
  /** Logs a normal event. */
  info(message: string, fields?: LogFields): void;
  /** Logs a problem that the service works around. */
  warn(message: string, fields?: LogFields): void;
  /** Logs a failure. */
  error(message: string, fields?: LogFields): void;
  /** A logger that adds `fields` to each line. */
  child(fields: LogFields): Logger;
  /** From now on this logger and its children write lines of this level and above. Left out: it always writes the same ones. */
  setLevel?(level: LogLevel): void;
}
