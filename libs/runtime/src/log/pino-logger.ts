import { type Logger as Pino, pino, stdSerializers, stdTimeFunctions } from 'pino';
import { LogDestination } from './log-destination.ts';
import { LogThreshold } from './log-threshold.ts';
import type { LogFields, Logger, LogLevel } from './logger.ts';
import { prettyLine } from './pretty-line.ts';

/** Options of `createLogger`. */
export interface LoggerOptions {
  /** Lines below this level are dropped. */
  readonly level: LogLevel;
  /** Lines for people instead of JSON. */
  readonly pretty?: boolean;
  /** File that lines are appended to, its folder made where missing. Default: standard error. */
  readonly file?: string;
}

/** A logger that writes each line at once, so that a crash loses none. It never throws, even on a full disk. */
export function createLogger(options: LoggerOptions): Logger {
  const target = new LogDestination(options.file, options.pretty ? prettyLine : (json) => json);
  const threshold = new LogThreshold();
  threshold.set(options.level);
  return new PinoLogger(
    pino(
      {
        level: 'debug',
        base: null,
        messageKey: 'message',
        errorKey: 'error',
        timestamp: stdTimeFunctions.isoTime,
        formatters: { level: (level) => ({ level }) },
        serializers: { error: stdSerializers.errWithCause },
      },
      target,
    ),
    threshold,
  );
}

class PinoLogger implements Logger {
  private made: Pino | undefined;

  /** Each line also gets `fields`. */
  constructor(
    private readonly root: Pino,
    private readonly threshold: LogThreshold,
    private readonly fields?: LogFields,
  ) {}

  /** Made for the first line: each reconcile has a logger of its own, and most write nothing. */
  private get pino(): Pino {
    this.made ??= this.fields === undefined ? this.root : this.root.child(this.fields);
    return this.made;
  }

  debug(message: string, fields: LogFields = {}): void {
    this.write('debug', message, fields);
  }

  info(message: string, fields: LogFields = {}): void {
    this.write('info', message, fields);
  }

  warn(message: string, fields: LogFields = {}): void {
    this.write('warn', message, fields);
  }

  error(message: string, fields: LogFields = {}): void {
    this.write('error', message, fields);
  }

  child(fields: LogFields): Logger {
    return new PinoLogger(this.root, new LogThreshold(this.threshold), { ...this.fields, ...fields });
  }

  setLevel(level: LogLevel): void {
    this.threshold.set(level);
  }

  private write(level: Exclude<LogLevel, 'silent'>, message: string, fields: LogFields): void {
    if (!this.threshold.lets(level)) return;
    try {
      this.pino[level](fields, message);
    } catch {
      this.root[level]({ fields: 'cannot be serialized' }, message);
    }
  }
}
