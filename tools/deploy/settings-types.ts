import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** A field of a type, with the comment above it. */
export interface Field {
  readonly name: string;
  readonly isOptional: boolean;
  readonly type: string;
  readonly about: string;
}

/** The exported interfaces and type aliases of some folders. They are read as Biome formats them: TypeScript's compiler has no API for scripts. */
export class SettingsTypes {
  private readonly source: string;

  /** Of two types with one name, that of the earlier folder counts. */
  constructor(...folders: string[]) {
    const files = folders.flatMap((folder) =>
      globSync('**/*.ts', { cwd: folder })
        .sort()
        .map((file) => join(folder, file)),
    );
    this.source = files
      .filter((file) => !file.endsWith('.test.ts'))
      .map((file) => readFileSync(file, 'utf8'))
      .join('\n');
  }

  /** The name of the settings' type in the first `Service<Config, Settings>` that is exported. */
  get ofService(): string {
    const [, config, settings = config] = /^export const \w+: Service<(\w+)(?:, (\w+))?>/m.exec(this.source) ?? [];
    if (settings === undefined)
      throw new Error('a service is exported as `Service<Config>` or `Service<Config, Settings>`');
    return settings;
  }

  /** Of an object type, or of all alternatives of a union; none for other types. */
  fieldsOf(type: string): Field[] {
    const [, how, from = '', names = ''] = /^(Pick|Omit)<\s*(\w+),([^>]*)>$/.exec(type.trim()) ?? [];
    if (how) return this.fieldsOf(from).filter(({ name }) => names.includes(`'${name}'`) === (how === 'Pick'));
    const alternatives = split(type, '|');
    if (alternatives.length > 1) {
      const all = alternatives.map((one) => this.fieldsOf(one)).filter((fields) => fields.length > 0);
      return all.flatMap((fields) =>
        fields.map((field) => ({ ...field, isOptional: field.isOptional || all.length > 1 })),
      );
    }
    const [only = ''] = alternatives;
    const parts = split(only, '&');
    if (parts.length > 1) return parts.flatMap((part) => this.fieldsOf(part));
    if (only.startsWith('{') && only.endsWith('}')) return membersOf(only.slice(1, -1));
    if (!/^\w+$/.test(only)) return [];
    const declared = new RegExp(`^export interface ${only}(?:<\\w+>)?(?:\\s+extends ([^{]+))? \\{(\\n.*?\\n)\\}`, 'ms');
    const [, bases = '', body] = declared.exec(this.source) ?? [];
    if (body) return [...split(bases, ',').flatMap((base) => this.fieldsOf(base)), ...membersOf(body)];
    const alias = this.aliased(only);
    return alias ? this.fieldsOf(alias) : [];
  }

  /** What a type alias stands for. */
  aliased(name: string): string | undefined {
    return new RegExp(`^export type ${name} =(.*?);$`, 'ms').exec(this.source)?.[1]?.trim();
  }
}

function membersOf(body: string): Field[] {
  return split(body, ';').flatMap((member) => {
    const [, comment = '', name, optional, type = ''] =
      /^(?:\/\*\*(.*?)\*\/\s*)?readonly (\w+)(\?)?:(.*)$/s.exec(member) ?? [];
    const about = comment.replace(/\s*\n\s*\*?/g, '').trim();
    return name
      ? [{ name, isOptional: Boolean(optional) || /\| undefined$/.test(type), type: type.trim(), about }]
      : [];
  });
}

/** At the separators outside of brackets and comments. */
function split(text: string, separator: string): string[] {
  const parts = [''];
  let depth = 0;
  for (const [token] of text.matchAll(/\/\*\*.*?\*\/|=>|./gs)) {
    if ('{(<['.includes(token)) depth += 1;
    if ('})>]'.includes(token)) depth -= 1;
    if (token === separator && depth === 0) parts.push('');
    else parts[parts.length - 1] += token;
  }
  return parts.map((part) => part.trim()).filter(Boolean);
}
