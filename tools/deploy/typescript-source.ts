import { type ModuleItem, parseSync, type Span } from '@swc/core';

/** TypeScript text as swc parses it, with access to the text and the doc comment of a node. */
export class TypeScriptSource {
  readonly items: readonly ModuleItem[];
  /** The position that swc gives to the first character of the text. */
  private readonly base: number;
  private readonly text: string;

  constructor(text: string) {
    this.text = text;
    // In ASCII, swc's positions are string indexes. The semicolon makes the module begin before any comment.
    const { body, span } = parseSync(`;${text.replace(/[\u0080-\uffff]/g, '_')}`, {
      syntax: 'typescript',
      decorators: true,
    });
    this.items = body.slice(1);
    this.base = span.start + 1;
  }

  textOf({ span }: { readonly span: Span }): string {
    return this.text.slice(span.start - this.base, span.end - this.base);
  }

  /** The doc comment directly before a node, in one line. swc's tree has no comments. */
  commentOf({ span }: { readonly span: Span }): string {
    const before = this.text.slice(0, span.start - this.base).trimEnd();
    const [, comment = ''] = /\/\*\*((?:(?!\*\/).)*)\*\/$/s.exec(before) ?? [];
    return comment.replace(/\s*\n\s*\*?/g, '').trim();
  }
}
