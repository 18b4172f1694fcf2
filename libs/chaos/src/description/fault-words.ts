import { ChaosError } from './chaos-error.ts';
import { checkFault, type Fault, faultField } from './fault.ts';

/** A fault as the command line has it: `delay service=scheduler delay=200ms`. */
export function faultText({ kind, ...fields }: Fault): string {
  const given = Object.entries(fields).filter(([, value]) => value !== undefined);
  return [kind, ...given.map(([name, value]) => `${name}=${value}`)].join(' ');
}

/** Reads the words of `faultText`; a fraction may be written as `30%`. Throws `ChaosError`. */
export function faultOfWords([kind, ...words]: readonly string[]): Fault {
  const fields = new Map<string, unknown>([['kind', kind]]);
  for (const [index, word] of words.entries()) {
    const [, name, text = ''] = /^([^=]+)=(.*)$/s.exec(word) ?? [];
    if (name === undefined)
      throw new ChaosError(
        `"${word}" is no FIELD=VALUE pair; join each field and its value with "=", as in: ${kind} ${likelyField(word, words[index + 1])}`,
      );
    if (fields.has(name)) throw new ChaosError(`${name} is given twice`);
    fields.set(name, valueIn(name, text));
  }
  return checkFault(Object.fromEntries(fields));
}

/** What `pod web` or `pod/web` was meant to say, or else an example. */
function likelyField(word: string, next: string | undefined): string {
  const [name = '', value = next] = word.split('/');
  return value && Object.hasOwn(faultField.schema.properties ?? {}, name) ? `${name}=${value}` : 'service=scheduler';
}

/** A text that is not of the field's type stays a text, for the check to name. */
function valueIn(name: string, text: string): unknown {
  const { type } = (faultField.schema.properties as Record<string, { type?: string }>)[name] ?? {};
  if (type === 'boolean' && (text === 'true' || text === 'false')) return text === 'true';
  const [, number, percent] = /^(-?\d*\.?\d+(?:e-?\d+)?)(%?)$/.exec(text) ?? [];
  if ((type !== 'number' && type !== 'integer') || number === undefined) return text;
  return percent ? Number(number) / 100 : Number(number);
}
