import { plainLines } from '@orrery/runtime';

const keptLengthMax = 64 * 1024;
const shownLinesMax = 12;
const lineLengthMax = 300;
/** Of Go's runtime, and of client-go and controller-runtime where they recover. */
const panicStart = /^panic: |^fatal error: |Observed a panic/m;
const goFrame = /^(\S+)\(.*\)\n\s+(?:.*\/)?([^/\s]+\.go:\d+)\s/gm;
/** zap adds a stack trace to each error, which would crowd out the messages. */
const loggedFrame = /^\S+\n\t\S+\.go:\d+$/gm;
const libraryFunction = /^(panic$|runtime[./]|k8s\.io\/|sigs\.k8s\.io\/controller-runtime)/;

/** The end of what an operator has printed, or else what began with its first panic. */
export class OperatorOutput {
  hasPanicked = false;
  private text = '';

  add(chunk: string): void {
    const text = this.text + chunk;
    const start = this.hasPanicked ? 0 : text.search(panicStart);
    this.hasPanicked = start >= 0;
    this.text = this.hasPanicked ? text.slice(start, start + keptLengthMax) : text.slice(-keptLengthMax);
  }

  get isPortTaken(): boolean {
    return /address already in use|EADDRINUSE|only one usage of each socket address/i.test(this.text);
  }

  /** `statefulset.go:84`: the first frame of a panic outside the libraries. */
  get panicPlace(): string | undefined {
    return this.ownFrames[0]?.[2];
  }

  /** Indented, for a report. */
  get excerpt(): string {
    const lines = this.text
      .replace(loggedFrame, '')
      .split('\n')
      .filter((line) => line.trim() !== '');
    const frames = this.ownFrames.map(([, name, place]) => `  ${name} (${place})`);
    const shown = this.hasPanicked
      ? [this.panicMessage, ...new Set(frames)].slice(0, shownLinesMax)
      : lines.slice(-shownLinesMax);
    return (
      plainLines(shown.map((line) => `  ${line.replaceAll('\t', ' ').slice(0, lineLengthMax)}`).join('\n')) ||
      '  (no output)'
    );
  }

  private get panicMessage(): string {
    const [line = ''] = this.text.split('\n', 1);
    return /panic"?[:=] ?"[^"]*"/.exec(line)?.[0].replace('panic"', 'panic') ?? line;
  }

  private get ownFrames(): RegExpExecArray[] {
    return this.hasPanicked
      ? [...this.unescaped.matchAll(goFrame)].filter(([, name = '']) => !libraryFunction.test(name))
      : [];
  }

  /** Structured logs have a stack trace in one line. */
  private get unescaped(): string {
    return this.hasPanicked
      ? this.text
          .replaceAll('\\n', '\n')
          .replaceAll('\\t', '\t')
          .replace(/^\t(?=\S+\(|\t)/gm, '')
      : this.text;
  }
}
