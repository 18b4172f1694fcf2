import { plain } from '@orrery/runtime';

/** Text from a CRD enters generated code only through these functions, so that it cannot become code. */

export function stringLiteral(text: string): string {
  const escaped = plain(JSON.stringify(text).slice(1, -1)).replace(/[\u2028\u2029]/g, (separator) =>
    separator === '\u2028' ? '\\u2028' : '\\u2029',
  );
  return escaped.includes("'") ? `"${escaped}"` : `'${escaped}'`;
}

export function propertyName(name: string): string {
  return /^[A-Za-z_$][\w$]*$/.test(name) ? name : stringLiteral(name);
}

/** `my-kind` becomes `MyKind`. */
export function pascalCase(text: string): string {
  const words = text.match(/[A-Za-z0-9]+/g) ?? [];
  return words.map((word) => word.charAt(0).toUpperCase() + word.slice(1)).join('');
}

/** Lines of a doc comment; none without a text. An `@` is escaped, because compilers and test runners take orders from comments. */
export function docComment(text: unknown): string[] {
  if (typeof text !== 'string' || text.trim() === '') return [];
  const lines = text
    .trim()
    .split(/\r?\n|[\u2028\u2029]/)
    .map((line) =>
      plain(line.replaceAll('\t', '  ').trimEnd())
        .replaceAll('*/', '*\\/')
        .replace(/(?<!\w)@/g, '\\@'),
    );
  return lines.length === 1 ? [`/** ${lines[0]} */`] : ['/**', ...lines.map((line) => ` * ${line}`.trimEnd()), ' */'];
}
