/** A command of a `console` block, and the output shown below it. */
export interface TranscriptStep {
  readonly command: string;
  readonly output: string;
}

/** A command starts with `$ `, and is one line or a here-document up to `EOF`. */
export function parseTranscript(block: string): TranscriptStep[] {
  return block
    .split(/^\$ /m)
    .slice(1)
    .map((step) => {
      const [, command = '', output = ''] = /^([^\n]*<<EOF\n.*?\nEOF|[^\n]*)\n(.*)$/s.exec(step) ?? [];
      return { command, output };
    });
}

/** Ignores the amount of whitespace; `…` in `shown` matches any text. */
export function matchesOutput(shown: string, actual: string): boolean {
  const collapsed = (text: string) => text.replace(/\s+/g, ' ').trim();
  const literals = collapsed(shown)
    .split(/ ?… ?/)
    .map((literal) => literal.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'));
  return new RegExp(`^${literals.join('.*')}$`).test(collapsed(actual));
}
