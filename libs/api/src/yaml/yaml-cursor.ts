/** The text has a syntax error at this line, or something that only the library reads. */
export class UncommonYaml extends Error {
  override readonly name = 'UncommonYaml';

  constructor(readonly line: number) {
    super(`yaml: line ${line}`);
  }
}

interface Line {
  readonly number: number;
  readonly start: number;
  /** Behind its leading spaces. */
  readonly content: number;
  readonly end: number;
}

/** A position in a YAML text whose line breaks are `\n`. It only moves forward. */
export class YamlCursor {
  at = 0;
  private known: Line;

  constructor(readonly text: string) {
    this.known = this.lineFrom(0, 1);
  }

  /** `''` at the end. */
  get character(): string {
    return this.text.charAt(this.at);
  }

  /** From 1. */
  get line(): number {
    return this.current.number;
  }

  /** Spaces before the cursor where nothing else stands before it in its line, else -1. */
  get indent(): number {
    const { start, content } = this.current;
    return this.at === content ? content - start : -1;
  }

  /** Is there a tab in the white space that the line begins with, and nothing else before the cursor? */
  get isIndentedByTab(): boolean {
    const { content } = this.current;
    return this.text[content] === '\t' && this.behindSpaces(content) === this.at;
  }

  get column(): number {
    return this.at - this.current.start;
  }

  /** Is the cursor at `-`, `?` or `:` with white space behind it? */
  isIndicator(indicator: string): boolean {
    return this.character === indicator && isBlank(this.text.charAt(this.at + 1));
  }

  /** Is there the end of the text, `---` or `...`? */
  endsDocument(at = this.at): boolean {
    const { text } = this;
    if (at >= text.length) return true;
    if (at > 0 && text[at - 1] !== '\n') return false;
    return (text.startsWith('---', at) || text.startsWith('...', at)) && isBlank(text.charAt(at + 3));
  }

  /** Moves over white space, line breaks and comments. */
  skip(): void {
    const { text } = this;
    for (;;) {
      const character = text.charAt(this.at);
      if (character === ' ' || character === '\n' || character === '\t') this.at += 1;
      else if (character === '#' && isBlank(text.charAt(this.at - 1))) this.at = this.lineEnd(this.at);
      else return;
    }
  }

  /** The first position from `at` on that is no space or tab. */
  behindSpaces(at: number): number {
    let end = at;
    while (this.text[end] === ' ' || this.text[end] === '\t') end += 1;
    return end;
  }

  lineEnd(at: number): number {
    const end = this.text.indexOf('\n', at);
    return end < 0 ? this.text.length : end;
  }

  uncommon(): UncommonYaml {
    return new UncommonYaml(this.line);
  }

  private get current(): Line {
    while (this.known.end < Math.min(this.at, this.text.length))
      this.known = this.lineFrom(this.known.end + 1, this.known.number + 1);
    return this.known;
  }

  private lineFrom(start: number, number: number): Line {
    let content = start;
    while (this.text[content] === ' ') content += 1;
    return { number, start, content, end: this.lineEnd(content) };
  }
}

/** White space, a line break, or the end of the text. */
export function isBlank(character: string): boolean {
  return character === ' ' || character === '\n' || character === '' || character === '\t';
}

/** The key that begins at `at`, as messages name it. */
export function keyAt(text: string, at: number): string {
  return /^["']?([^:"'\s]*)/.exec(text.slice(at, at + 256))?.[1] ?? '';
}
