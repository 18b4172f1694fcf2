export type Style = 'bold' | 'dim' | 'red' | 'green' | 'yellow' | 'cyan';

/** Styles a text where the output has colours, and leaves it as it is elsewhere. */
export type Paint = (style: Style | undefined, text: string) => string;

/** The output of a command. With `--json`, standard output gets results only. */
export interface Terminal {
  readonly paint: Paint;
  /** Standard error is a terminal that can rewrite a line. */
  readonly isInteractive: boolean;
  /** Prints `value` as one line of JSON with `--json`, else `lines`. */
  result(value: unknown, ...lines: string[]): void;
  /** Prints on standard output in either case. */
  print(text: string): void;
  /** A remark beside the result; with `--json` it goes to standard error. */
  note(text: string): void;
  warn(text: string): void;
  /** Replaces the line of progress; the empty text removes it. Only where `isInteractive`. */
  progress(text: string): void;
  /** Progress where no line can be rewritten. With `--json` it lacks the prefix, by which programs recognize warnings. */
  progressLine(text: string): void;
}

/** A command has failed for a reason that its message gives in full. Unlike a plain `Error`, it is printed without a stack. */
export class CommandError extends Error {
  override readonly name = 'CommandError';
}
