import type { DynamicModule, ModuleMetadata, Provider, Type } from '@nestjs/common';

type Import = NonNullable<ModuleMetadata['imports']>[number];
const listNames = ['imports', 'providers', 'exports'] as const;
type Lists = Pick<ModuleMetadata, (typeof listNames)[number]>;

/**
 * Copies modules, with `overrides` in place of the providers that have their tokens, however deeply those are imported. `@nestjs/testing` does that
 * inside its own copy of Nest, which need not be the one that runs the modules.
 */
export class ModuleOverrides {
  private readonly copies = new Map<unknown, unknown>();
  private readonly used = new Set<Provider>();

  constructor(private readonly overrides: readonly Provider[]) {}

  /** The tokens of the overrides that have replaced nothing so far. */
  get unused(): unknown[] {
    return this.overrides.filter((override) => !this.used.has(override)).map(tokenOf);
  }

  applyTo(module: DynamicModule): DynamicModule {
    return this.overrides.length === 0 ? module : (this.copyOf(module) as DynamicModule);
  }

  /** One copy of each, because Nest tells modules apart by identity. */
  private copyOf(entry: Import): Import {
    if (!this.copies.has(entry)) this.copies.set(entry, this.copy(entry));
    return this.copies.get(entry) as Import;
  }

  private copy(entry: Import): Import {
    if (typeof entry === 'function') return this.subclassOf(entry);
    if ('then' in entry) return entry.then((module) => this.copyOf(module) as DynamicModule);
    if ('forwardRef' in entry) return { forwardRef: () => this.copyOf(entry.forwardRef()) };
    return { ...entry, module: this.copyOf(entry.module) as Type, ...this.listsOf(entry) };
  }

  /** It inherits the rest of the metadata, such as `@Global` and what the constructor injects. */
  private subclassOf(module: Type): Type {
    const subclass = Object.defineProperty(class extends module {}, 'name', { value: module.name });
    const lists = this.listsOf(Object.fromEntries(listNames.map((name) => [name, Reflect.getMetadata(name, module)])));
    for (const name of listNames) Reflect.defineMetadata(name, lists[name], subclass);
    return subclass;
  }

  private listsOf({ imports = [], providers = [], exports = [] }: Lists): Lists {
    const copied = imports.map((entry) => this.copyOf(entry));
    const isModule = (entry: unknown) =>
      this.copies.has(entry) || (typeof entry === 'function' && Reflect.hasMetadata('providers', entry));
    return {
      imports: copied,
      providers: providers.map((provider) => this.inPlaceOf(provider)),
      exports: exports.map((entry) => (isModule(entry) ? (this.copyOf(entry as Import) as Type) : entry)),
    };
  }

  private inPlaceOf(provider: Provider): Provider {
    const override = this.overrides.find((one) => tokenOf(one) === tokenOf(provider));
    if (override !== undefined) this.used.add(override);
    return override ?? provider;
  }
}

function tokenOf(provider: Provider): unknown {
  return 'provide' in provider ? provider.provide : provider;
}
