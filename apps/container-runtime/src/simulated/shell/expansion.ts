import { matchesWildcard } from '@orrery/api/simulation';
import type { ParameterExpansionPart, Word, WordPart } from 'unbash';
import { calculate } from './arithmetic.ts';
import { captured } from './redirection.ts';
import { Jump, type Shell, untilExit } from './shell.ts';
import { NotUnderstood, print, type ShellStep } from './shell-world.ts';

type Expanding<T> = AsyncGenerator<ShellStep, T>;

/** Longest text of which a prefix or suffix is removed: each cut is tried. */
const trimmedLengthMax = 1024;

/** The arguments that words become: expanded, and split at white space where they are not quoted. */
export async function* expandWords(words: readonly Word[], shell: Shell): Expanding<string[]> {
  const fields: string[] = [];
  for (const word of words) {
    if (/^"\$(@|\{@\})"$/.test(word.text)) fields.push(...shell.parameters.slice(1));
    else for (const field of yield* fieldsOf(word, shell)) fields.push(field);
  }
  return fields;
}

async function* fieldsOf(word: Word, shell: Shell): Expanding<string[]> {
  if (!word.parts) return [word.value];
  const [, from, to] = /^\{(\d{1,4})\.\.(\d{1,4})\}$/.exec(word.text)?.map(Number) ?? [];
  if (from !== undefined && to !== undefined && from <= to)
    return Array.from({ length: to - from + 1 }, (_, index) => String(from + index));
  if (word.parts.some(({ type }) => type === 'Glob') && /^\*|^[^:]*\//.test(word.text))
    throw new NotUnderstood(`the pattern ${word.text}`);
  const fields: (string | undefined)[] = [undefined];
  for (const part of word.parts) {
    const text = yield* partText(part, shell);
    const splits = part.type.endsWith('Expansion');
    if (splits && shell.variables.has('IFS')) throw new NotUnderstood('IFS');
    for (const [index, piece] of (splits ? text.split(/[ \t\n]+/) : [text]).entries()) {
      if (index > 0) fields.push(undefined);
      if (piece !== '' || !splits) fields.push((fields.pop() ?? '') + piece);
    }
  }
  return fields.filter((field) => field !== undefined);
}

/** A word as one text, as in an assignment. */
export async function* expandText(word: Pick<Word, 'parts' | 'value'>, shell: Shell): Expanding<string> {
  if (!word.parts) return word.value;
  let text = '';
  for (const part of word.parts) text += yield* partText(part, shell);
  return text;
}

/** A pattern for `matchesWildcard`; other wildcards than `*` are not understood. */
export async function* expandPattern(word: Word, shell: Shell): Expanding<string> {
  let pattern = '';
  for (const part of word.parts ?? [{ type: 'Literal', text: word.text, value: word.value, pos: 0, end: 0 } as const]) {
    const text = yield* partText(part, shell);
    const isStar = part.type === 'Glob' ? part.kind === 'star' : /^\**$/.test(part.text) && text !== '';
    const isPlain = part.type !== 'Glob' && !/[*?[]/.test(text);
    if (!isStar && !isPlain) throw new NotUnderstood(`the pattern ${word.text}`);
    pattern += text;
  }
  return pattern;
}

async function* partText(part: WordPart, shell: Shell): Expanding<string> {
  const text = yield* uncounted(part, shell);
  shell.run.spend(text.length);
  return text;
}

async function* uncounted(part: WordPart, shell: Shell): Expanding<string> {
  switch (part.type) {
    case 'Literal':
    case 'SingleQuoted':
    case 'AnsiCQuoted':
    case 'Glob':
      return part.value;
    case 'DoubleQuoted':
      return yield* expandText({ parts: part.parts, value: '' }, shell);
    case 'SimpleExpansion':
      return yield* required(part.text.slice(1), shell);
    case 'ParameterExpansion':
      return yield* parameterText(part, shell);
    case 'ArithmeticExpansion':
      return String(calculate(part.expression, shell));
    case 'CommandExpansion': {
      if (!part.script || part.script.errors?.length) throw new NotUnderstood(part.text);
      const { status, output } = yield* captured(
        untilExit(shell.executor.statements(part.script.commands, shell.subshell())),
      );
      shell.status = status;
      const text = output.toString('utf8');
      let end = text.length;
      while (text[end - 1] === '\n') end--;
      return text.slice(0, end);
    }
    default:
      throw new NotUnderstood(part.text);
  }
}

async function* required(name: string, shell: Shell): Expanding<string> {
  const value = shell.get(name);
  return value ?? (shell.options.has('u') ? yield* abort(name, 'parameter not set', shell) : '');
}

async function* abort(name: string, complaint: string, shell: Shell): Expanding<never> {
  if (shell.run.names !== 'simulated') throw new NotUnderstood(`$${name}, which the image may set`);
  yield print(`sh: ${name}: ${complaint}\n`, 'stderr');
  throw new Jump('exit', 2);
}

async function* parameterText(part: ParameterExpansionPart, shell: Shell): Expanding<string> {
  const { parameter: name, operation, prefix, index } = part;
  if (index || prefix === '!') throw new NotUnderstood(part.text);
  if (operation === undefined) {
    const text = yield* required(name, shell);
    return prefix === '#' ? String(text.length) : text;
  }
  if (operation.type === 'Remove')
    return trimmed(yield* required(name, shell), operation.operator, yield* expandPattern(operation.operand, shell));
  if (operation.type !== 'Default') throw new NotUnderstood(part.text);
  const value = shell.get(name);
  const isSet = operation.operator.startsWith(':') ? Boolean(value) : value !== undefined;
  const action = operation.operator.at(-1);
  if (isSet !== (action === '+')) return value ?? '';
  const operand = yield* expandText(operation.operand, shell);
  if (action === '?') return yield* abort(name, operand || 'parameter not set or null', shell);
  if (action === '=') shell.variables.set(name, operand);
  return operand;
}

function trimmed(text: string, operator: '#' | '##' | '%' | '%%', pattern: string): string {
  if (text.length > trimmedLengthMax) throw new NotUnderstood('a long text');
  const lengths = Array.from({ length: text.length + 1 }, (_, length) => length);
  for (const length of operator.length === 2 ? lengths.reverse() : lengths) {
    const cut = operator.startsWith('#') ? length : text.length - length;
    const [before, after] = [text.slice(0, cut), text.slice(cut)];
    const [removed, kept] = operator.startsWith('#') ? [before, after] : [after, before];
    if (matchesWildcard(pattern, removed)) return kept;
  }
  return text;
}
