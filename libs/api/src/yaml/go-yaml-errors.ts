import { type Document, isCollection, isMap, isScalar, isSeq, visit, type YAMLError } from 'yaml';
import { goSyntax } from '../patch/go-text.ts';

const goTexts: Partial<Record<YAMLError['code'], string>> = {
  BLOCK_AS_IMPLICIT_KEY: 'mapping values are not allowed in this context',
  TAB_AS_INDENT: 'found character that cannot start any token',
};

/** The most frequent syntax errors in go-yaml's words, the others in the library's. */
export function goSyntaxError({ code, message, pos }: YAMLError, text: string): string {
  const endsEarly =
    message.startsWith('Flow ') && pos[0] >= text.trimEnd().length && /[:,[{]$/.test(text.trimEnd().slice(-1));
  return endsEarly ? 'did not find expected node content' : (goTexts[code] ?? message);
}

/** Throws `SyntaxError` for an alias without an anchor, and for a collection as a key, which is how an unrendered `{{ template }}` parses. */
export function checkConvertible(document: Document): void {
  const anchors = new Set<string | undefined>();
  visit(document, {
    Value(_, { anchor }) {
      anchors.add(anchor);
    },
    Alias(_, { source }) {
      if (!anchors.has(source)) throw new SyntaxError(`yaml: unknown anchor '${source}' referenced`);
    },
    Pair(_, { key }) {
      if (isCollection(key)) throw new SyntaxError(`yaml: invalid map key: ${nodeText(key)}`);
    },
  });
}

function nodeText(node: unknown): string {
  if (isSeq(node)) return `[]interface {}{${node.items.map(nodeText).join(', ')}}`;
  if (!isMap(node)) return goSyntax(isScalar(node) ? node.value : null);
  return `map[interface {}]interface {}{${node.items.map(({ key, value }) => `${nodeText(key)}:${nodeText(value)}`).join(', ')}}`;
}
