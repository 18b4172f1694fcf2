import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Declaration, TsType, TsTypeElement, TsTypeReference } from '@swc/core';
import { TypeScriptSource } from './typescript-source.ts';

/** A field of a type, with the comment above it. */
export interface Field {
  readonly name: string;
  readonly isOptional: boolean;
  readonly type: string;
  readonly about: string;
}

interface Exported {
  readonly declaration: Declaration;
  readonly source: TypeScriptSource;
}

/** The exported interfaces and type aliases of some folders, parsed by swc: TypeScript's compiler has no API for scripts. */
export class SettingsTypes {
  private readonly texts: readonly string[];
  private readonly parsed = new Map<string, TypeScriptSource>();

  /** Of two types with one name, that of the earlier folder counts. */
  constructor(...folders: string[]) {
    const files = folders.flatMap((folder) =>
      globSync('**/*.ts', { cwd: folder })
        .sort()
        .map((file) => join(folder, file)),
    );
    this.texts = files.filter((file) => !file.endsWith('.test.ts')).map((file) => readFileSync(file, 'utf8'));
  }

  /** The name of the settings' type in the first `Service<Config, Settings>` that is exported. */
  get ofService(): string {
    for (const { declaration, source } of this.exported('Service')) {
      if (declaration.type !== 'VariableDeclaration') continue;
      const id = declaration.declarations[0]?.id;
      const annotation = id && 'typeAnnotation' in id ? id.typeAnnotation : undefined;
      const type = annotation?.type === 'TsTypeAnnotation' ? annotation.typeAnnotation : undefined;
      if (type?.type !== 'TsTypeReference' || !/^(BuiltIn)?Service$/.test(nameOf(type))) continue;
      const [config, settings = config] = type.typeParams?.params ?? [];
      if (settings) return source.textOf(settings);
    }
    throw new Error('a service is exported as `Service<Config>` or `Service<Config, Settings>`');
  }

  /** Of an object type, or of all alternatives of a union; none for other types. */
  fieldsOf(type: string): Field[] {
    const source = this.parse(`type T = ${type}`);
    const [alias] = source.items;
    return alias?.type === 'TsTypeAliasDeclaration' ? this.fieldsOfNode(alias.typeAnnotation, source) : [];
  }

  /** What a type alias stands for. */
  aliased(name: string): string | undefined {
    const found = this.named(name);
    return found?.declaration.type === 'TsTypeAliasDeclaration'
      ? found.source.textOf(found.declaration.typeAnnotation)
      : undefined;
  }

  private fieldsOfNode(type: TsType, source: TypeScriptSource): Field[] {
    switch (type.type) {
      case 'TsTypeLiteral':
        return membersOf(type.members, source);
      case 'TsParenthesizedType':
        return this.fieldsOfNode(type.typeAnnotation, source);
      case 'TsIntersectionType':
        return type.types.flatMap((part) => this.fieldsOfNode(part, source));
      case 'TsUnionType': {
        const all = type.types.map((one) => this.fieldsOfNode(one, source)).filter((fields) => fields.length > 0);
        return all.flat().map((field) => ({ ...field, isOptional: field.isOptional || all.length > 1 }));
      }
      case 'TsTypeReference':
        return this.fieldsOfReference(nameOf(type), type.typeParams?.params ?? [], source);
      default:
        return [];
    }
  }

  private fieldsOfReference(name: string, [from, keys]: readonly TsType[], source: TypeScriptSource): Field[] {
    if (from === undefined) return this.fieldsOfNamed(name);
    if (keys === undefined || (name !== 'Pick' && name !== 'Omit')) return [];
    const names = stringsOf(keys);
    return this.fieldsOfNode(from, source).filter((field) => names.includes(field.name) === (name === 'Pick'));
  }

  private fieldsOfNamed(name: string): Field[] {
    const found = this.named(name);
    if (found === undefined) return [];
    const { declaration, source } = found;
    if (declaration.type === 'TsTypeAliasDeclaration') return this.fieldsOfNode(declaration.typeAnnotation, source);
    if (declaration.type !== 'TsInterfaceDeclaration') return [];
    const inherited = declaration.extends.flatMap((base) => this.fieldsOf(source.textOf(base)));
    return [...inherited, ...membersOf(declaration.body.body, source)];
  }

  private named(name: string): Exported | undefined {
    for (const exported of this.exported(name)) {
      const { declaration } = exported;
      const isType = declaration.type === 'TsInterfaceDeclaration' || declaration.type === 'TsTypeAliasDeclaration';
      if (isType && declaration.id.value === name) return exported;
    }
    return undefined;
  }

  /** Only files that contain `word` are parsed. */
  private *exported(word: string): Generator<Exported> {
    for (const text of this.texts.filter((one) => one.includes(word))) {
      const source = this.parse(text);
      for (const item of source.items)
        if (item.type === 'ExportDeclaration') yield { declaration: item.declaration, source };
    }
  }

  private parse(text: string): TypeScriptSource {
    const source = this.parsed.get(text) ?? new TypeScriptSource(text);
    this.parsed.set(text, source);
    return source;
  }
}

function membersOf(members: readonly TsTypeElement[], source: TypeScriptSource): Field[] {
  return members.flatMap((member) => {
    if (member.type !== 'TsPropertySignature' || member.key.type !== 'Identifier' || !member.typeAnnotation) return [];
    const type = member.typeAnnotation.typeAnnotation;
    const isOptional =
      member.optional || alternativesOf(type).some((one) => one.type === 'TsKeywordType' && one.kind === 'undefined');
    return [{ name: member.key.value, isOptional, type: source.textOf(type), about: source.commentOf(member) }];
  });
}

/** Empty for a qualified name. */
function nameOf({ typeName }: TsTypeReference): string {
  return typeName.type === 'Identifier' ? typeName.value : '';
}

function alternativesOf(type: TsType): readonly TsType[] {
  return type.type === 'TsUnionType' ? type.types : [type];
}

function stringsOf(type: TsType): string[] {
  return alternativesOf(type).flatMap((one) =>
    one.type === 'TsLiteralType' && one.literal.type === 'StringLiteral' ? [one.literal.value] : [],
  );
}
