import { Composer, type CST, type Document, isScalar, Lexer, LineCounter, Parser, visit } from 'yaml';
import { nestingMax } from '../schema/parse-json-strict.ts';
import { asGoReads } from './yaml-schema.ts';
import { yamlText } from './yaml-text.ts';

/** A document of a YAML text, as JSON values. Integers that a number would round are bigint. */
export interface YamlDocument {
  readonly value: unknown;
  /** Keys that a map names twice; the last one counts. */
  readonly repeatedKeys: readonly RepeatedKey[];
}

export interface LocatedYamlDocument extends YamlDocument {
  /** Where its value begins in the text, from 1. */
  readonly line: number;
}

export interface RepeatedKey {
  readonly key: string;
  readonly line: number;
}

/**
 * Reads YAML as Kubernetes does (`sigs.k8s.io/yaml`): booleans and octal numbers of YAML 1.1, `<<`, UTF-8 or UTF-16; what stands behind the
 * first document is ignored. JSON is YAML too. Throws `SyntaxError` with the line and the cause.
 */
export function readYaml(source: Uint8Array | string): YamlDocument {
  const [first] = documentsOf(source);
  return { value: first?.value ?? null, repeatedKeys: first?.repeatedKeys ?? [] };
}

/** Reads every document as `readYaml` reads the first. Empty ones, such as a comment between two `---`, are left out, as kubectl does. */
export function readYamlDocuments(source: Uint8Array | string): LocatedYamlDocument[] {
  return [...documentsOf(source)].filter(({ value }) => value !== null);
}

function* documentsOf(source: Uint8Array | string): Generator<LocatedYamlDocument> {
  const text = yamlText(source);
  const lines = new LineCounter();
  const lineAt = (at: number): number => lines.linePos(at).line;
  // The library's own search for repeated keys compares each key of a map with all others.
  const composer = new Composer({ ...asGoReads, uniqueKeys: false });
  for (const document of composer.compose(tokensOf(text, lines), true, text.length)) {
    const [fault] = document.errors;
    if (fault !== undefined)
      throw new SyntaxError(`yaml: line ${lineAt(fault.pos[0])}: ${fault.message.split('\n')[0]}`);
    yield {
      value: jsonOf(document),
      repeatedKeys: repetitionsIn(document).map((at) => ({ key: keyAt(text, at), line: lineAt(at) })),
      line: lineAt(document.contents?.range[0] ?? 0),
    };
  }
}

/** Ends at the first stray token, and where nesting gets too deep: the library would go on for seconds. */
function* tokensOf(text: string, lines: LineCounter): Generator<CST.Token> {
  const parser = new Parser(lines.addNewLine);
  lines.addNewLine(0);
  for (const lexeme of new Lexer().lex(text)) {
    for (const token of parser.next(lexeme)) {
      yield token;
      if (token.type === 'error') return;
    }
    // The document and the innermost scalar are on the stack too.
    if (parser.stack.length > nestingMax + 2) throw new SyntaxError(`yaml: exceeded max depth of ${nestingMax}`);
  }
  yield* parser.end();
}

/** Where in the text keys stand that their map has named before. */
function repetitionsIn(document: Document): number[] {
  const places: number[] = [];
  visit(document, {
    Map(_, { items }) {
      const seen = new Set<unknown>();
      for (const { key } of items) {
        if (!isScalar(key)) continue;
        if (seen.has(key.value)) places.push(key.range?.[0] ?? 0);
        seen.add(key.value);
      }
    },
  });
  return places.sort((a, b) => a - b);
}

/** Aliases are followed only now: they may lead nowhere, or multiply beyond what the library takes. */
function jsonOf(document: Document): unknown {
  try {
    return document.toJS();
  } catch (cause) {
    throw new SyntaxError(`yaml: ${cause instanceof Error ? cause.message : String(cause)}`, { cause });
  }
}

/** The key that begins at `at`. */
function keyAt(text: string, at: number): string {
  return /^["']?([^:"'\s]*)/.exec(text.slice(at, at + 256))?.[1] ?? '';
}
