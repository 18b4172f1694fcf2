import { isRecord, Quantity } from '@orrery/api/objects';
import { type Milliseconds, parseDuration } from '@orrery/runtime';

/** A field of the kubelet's configuration has a value that it cannot have. */
export class ConfigurationError extends Error {
  override readonly name = 'ConfigurationError';

  constructor(
    readonly field: string,
    problem: string,
  ) {
    super(`invalid kubelet configuration: ${field} ${problem}`);
  }
}

/** The fields of one object in a configuration, by type. One that is left out is undefined or empty; a wrong one throws `ConfigurationError`. */
export class ConfigurationFields {
  constructor(
    private readonly values: Readonly<Record<string, unknown>>,
    private readonly prefix = '',
  ) {}

  get names(): string[] {
    return Object.keys(this.values).filter((name) => this.has(name));
  }

  has(name: string): boolean {
    return (this.values[name] ?? '') !== '';
  }

  /** `convert` answers undefined for a value that is not `expected`. */
  read<T>(name: string, expected: string, convert: (value: unknown) => T | undefined): T | undefined {
    if (!this.has(name)) return undefined;
    const value = this.values[name];
    return convert(value) ?? this.refuse(name, `must be ${expected}, not ${JSON.stringify(value)}`);
  }

  refuse(name: string, problem: string): never {
    throw new ConfigurationError(this.prefix + name, problem);
  }

  text(name: string): string | undefined {
    return this.read(name, 'a text', (value) => (typeof value === 'string' ? value : undefined));
  }

  flag(name: string): boolean | undefined {
    return this.read(name, 'true or false', (value) => (typeof value === 'boolean' ? value : undefined));
  }

  integer(name: string, least = 0): number | undefined {
    return this.read(name, `a whole number from ${least}`, (value) =>
      Number.isSafeInteger(value) && Number(value) >= least ? Number(value) : undefined,
    );
  }

  duration(name: string): Milliseconds | undefined {
    return this.read(name, 'a duration such as 30s', (value) =>
      typeof value === 'string' && !value.startsWith('-') ? parseDuration(value) : undefined,
    );
  }

  quantity(name: string): Quantity | undefined {
    return this.read(name, 'a quantity such as 100Mi', amountOf);
  }

  /** The first choice is the default. */
  choice<const T extends string>(name: string, choices: readonly [T, ...T[]]): T {
    return (
      this.read(name, `one of ${choices.join(', ')}`, (value) => choices.find((one) => one === value)) ?? choices[0]
    );
  }

  texts(name: string): string[] {
    return (
      this.read(name, 'a list of texts', (value) =>
        Array.isArray(value) && value.every((item) => typeof item === 'string') ? value : undefined,
      ) ?? []
    );
  }

  object(name: string): ConfigurationFields {
    const values = this.read(name, 'an object', (value) => (isRecord(value) ? value : undefined));
    return new ConfigurationFields(values ?? {}, `${this.prefix}${name}.`);
  }

  objects(name: string): ConfigurationFields[] {
    const items = this.read(name, 'a list of objects', (value) =>
      Array.isArray(value) && value.every(isRecord) ? value : undefined,
    );
    return (items ?? []).map((item, at) => new ConfigurationFields(item, `${this.prefix}${name}[${at}].`));
  }
}

/** A quantity that is not negative. */
export function amountOf(value: unknown): Quantity | undefined {
  const amount = typeof value === 'string' || typeof value === 'number' ? Quantity.tryParse(value) : undefined;
  return amount && amount.sign() >= 0 ? amount : undefined;
}
