import { errorMessage } from '@orrery/runtime';
import { Composer, type CST, type Document, isScalar, Lexer, LineCounter, Parser, visit } from 'yaml';
import { tooLarge } from '../errors/api-errors.ts';
import { requestSizeMax, sizeExcess } from '../limits/json-size.ts';
import { tooManyValues } from '../limits/too-many-values.ts';
import { nestingMax } from '../schema/parse-json-strict.ts';
import { readCommonYaml } from './common-yaml.ts';
import { checkConvertible, goSyntaxError } from './go-yaml-errors.ts';
import { pasteProblem } from './pasted-yaml.ts';
import { keyAt, UncommonYaml } from './yaml-cursor.ts';
import type { LocatedYamlDocument, YamlDocument } from './yaml-document.ts';
import { asGoReads } from './yaml-schema.ts';
import { yamlText } from './yaml-text.ts';

/**
 * Reads YAML as Kubernetes does (`sigs.k8s.io/yaml`): booleans and octal numbers of YAML 1.1, `<<`, UTF-8 or UTF-16; what stands behind the
 * first document is ignored. JSON is YAML too. Throws `SyntaxError` with the line and the cause.
 */
export function readYaml(source: Uint8Array | string): YamlDocument {
  const text = yamlText(source);
  return explainingPaste(text, () => firstDocument(text, false));
}

/** Throws `SyntaxError` for no-break spaces that leave the YAML valid, but change its structure. Upstream's components accept such a file. */
export function checkSpaces(source: Uint8Array | string): void {
  const problem = pasteProblem(yamlText(source));
  if (problem) throw new SyntaxError(`yaml: ${problem}`);
}

function explainingPaste<T>(text: string, read: () => T): T {
  try {
    return read();
  } catch (cause) {
    const problem = cause instanceof SyntaxError && pasteProblem(text, { isInvalid: true });
    throw problem ? new SyntaxError(`yaml: ${problem}`, { cause }) : cause;
  }
}

/** Tokens of a request body that the library may read: each costs it about 10 µs and 500 bytes. */
const libraryTokensMax = 20_000;

/** `readYaml` within the limits of a request. Also throws `RequestEntityTooLarge`. */
export function readYamlBody(body: Uint8Array): YamlDocument {
  return firstDocument(yamlText(body), true);
}

/** The library reads what `readCommonYaml` does not know, and words all syntax errors. */
function firstDocument(text: string, isBody: boolean): YamlDocument {
  const common = readCommonYaml(text, isBody ? requestSizeMax.values : Infinity);
  if (common === 'tooManyValues') throw tooManyValues();
  if (!(common instanceof UncommonYaml)) return common;
  if (isBody && hasMoreTokens(text, libraryTokensMax)) {
    const cause = `line ${common.line} has a syntax error, a tag, a directive or a complex key`;
    throw tooLarge(`yaml: ${cause}; limit for such YAML is ${libraryTokensMax} tokens`);
  }
  const [first] = documentsOf(text, 0, isBody);
  const excess = isBody ? sizeExcess(first?.value, requestSizeMax) : undefined;
  if (excess !== undefined) throw new SyntaxError(`yaml: document contains excessive aliasing: ${excess}`);
  return { value: first?.value ?? null, repeatedKeys: first?.repeatedKeys ?? [] };
}

/** The lines of a scalar count too: the library makes several objects for each. */
function hasMoreTokens(text: string, countMax: number): boolean {
  let count = text.split('\n', countMax + 1).length;
  for (const lexeme of new Lexer().lex(text)) {
    count += 1 + Math.floor(lexeme.length / 100);
    if (count > countMax) return true;
  }
  return false;
}

/** Reads every document as `readYaml` reads the first. Empty ones, such as a comment between two `---`, are left out, as kubectl does. */
export function readYamlDocuments(source: Uint8Array | string): LocatedYamlDocument[] {
  const text = yamlText(source);
  // Directives and `...` tie a document to the text around it.
  const documents = /^(?:%|\.\.\.)/m.test(text) ? documentsOf(text) : separateDocumentsOf(text);
  return explainingPaste(text, () => [...documents]).filter(({ value }) => value !== null);
}

/** `---` at the start of a line begins a document wherever it stands, so the library has to read only the documents that need it. */
function* separateDocumentsOf(text: string): Generator<LocatedYamlDocument> {
  let linesBefore = 0;
  for (const part of text.split(/(?<=\n)(?=---(?:[ \t\r\n]|$))/)) {
    const common = readCommonYaml(part, Infinity);
    const lines = part.split('\n');
    if (common instanceof UncommonYaml || common === 'tooManyValues') yield* documentsOf(part, linesBefore);
    else {
      yield {
        value: common.value,
        repeatedKeys: common.repeatedKeys.map(({ key, line }) => ({ key, line: linesBefore + line })),
        line: linesBefore + 1 + lines.findIndex((line) => !withoutContent.test(line)),
      };
    }
    linesBefore += lines.length - 1;
  }
}

const withoutContent = /^(?:---(?=\s|$))?\s*(?:#|$)/;

function* documentsOf(text: string, linesBefore = 0, isBody = false): Generator<LocatedYamlDocument> {
  const lines = new LineCounter();
  const lineAt = (at: number): number => linesBefore + lines.linePos(at).line;
  // The library's own search for repeated keys compares each key of a map with all others.
  const composer = new Composer({ ...asGoReads, uniqueKeys: false });
  for (const document of composer.compose(tokensOf(text, lines), true, text.length)) {
    const [fault] = document.errors;
    if (fault !== undefined)
      throw new SyntaxError(
        `yaml: line ${lineAt(fault.pos[0])}: ${(isBody ? goSyntaxError(fault, text) : fault.message).split('\n')[0]}`,
      );
    if (isBody) checkConvertible(document);
    yield {
      value: jsonOf(document, text.length),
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

/** The library searches the document for the anchor of each. */
const libraryAliasesMax = 1_000;
/** A character of YAML without aliases makes fewer bytes of JSON: `1e20` has 21. */
const jsonBytesPerCharacterMax = 8;

/** Aliases are followed only now: they may lead nowhere, or multiply. The library's own limit counts neither empty lists nor the length of strings. */
function jsonOf(document: Document, textLength: number): unknown {
  let aliases = 0;
  visit(document, {
    Alias() {
      aliases += 1;
    },
  });
  if (aliases > libraryAliasesMax) {
    throw new SyntaxError(
      `yaml: document contains excessive aliasing: limit is ${libraryAliasesMax} aliases beside a tag, a directive or a complex key`,
    );
  }
  const value = converted(document);
  const sizeMax = {
    values: requestSizeMax.values + textLength,
    bytes: requestSizeMax.bytes + jsonBytesPerCharacterMax * textLength,
  };
  const excess = aliases === 0 ? undefined : sizeExcess(value, sizeMax);
  if (excess !== undefined) throw new SyntaxError(`yaml: document contains excessive aliasing: ${excess}`);
  return value;
}

function converted(document: Document): unknown {
  try {
    return document.toJS();
  } catch (cause) {
    throw new SyntaxError(`yaml: ${errorMessage(cause)}`, { cause });
  }
}
