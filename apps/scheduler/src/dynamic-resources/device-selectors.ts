import type { Device, DeviceAttribute } from '@orrery/api/objects';
import { Quantity } from '@orrery/api/objects';
import {
  CelCompileError,
  CelRuntimeError,
  type CelValue,
  type CompiledExpression,
  CostBudget,
  deviceEnvironment,
  deviceTypeName,
  ListValue,
  MapValue,
  ObjectValue,
  quantityValue,
  semverValue,
  types,
} from '@orrery/cel';

/** What one evaluation may cost. */
const costMax = 1_000_000;
/** Expressions that are kept; a cluster has few different ones. */
const expressionsMax = 1_000;

/** Evaluates the expressions by which classes and requests choose devices. */
export class DeviceSelectors {
  private readonly compiled = new Map<string, CompiledExpression>();

  /** Throws an error that tells what is wrong with the expression. */
  matches(expression: string, driver: string, device: Device): boolean {
    try {
      const result = this.compile(expression).evaluate(
        { device: deviceValue(driver, device) },
        new CostBudget(costMax),
      );
      if (typeof result === 'boolean') return result;
      throw new Error('CEL result could not be converted to bool');
    } catch (error) {
      if (error instanceof CelCompileError) throw new Error(`CEL compile error: ${error.message}`, { cause: error });
      if (error instanceof CelRuntimeError) throw new Error(`CEL runtime error: ${error.message}`, { cause: error });
      throw error;
    }
  }

  private compile(expression: string): CompiledExpression {
    const known = this.compiled.get(expression);
    if (known !== undefined) return known;
    const compiled = deviceEnvironment.compile(expression, { results: [types.bool, types.dyn] });
    if (this.compiled.size >= expressionsMax) this.compiled.clear();
    this.compiled.set(expression, compiled);
    return compiled;
  }
}

function deviceValue(driver: string, { attributes = {}, capacity = {}, allowMultipleAllocations }: Device): CelValue {
  const fields: Record<string, CelValue> = {
    driver,
    allowMultipleAllocations: allowMultipleAllocations === true,
    attributes: new ByDomain(driver, attributes, attributeValue),
    capacity: new ByDomain(driver, capacity, ({ value }) => quantityValue(Quantity.parse(value))),
  };
  return new ObjectValue(
    deviceTypeName,
    () => Object.keys(fields),
    (name) => fields[name],
  );
}

function attributeValue({ string, int, bool, version, strings, ints, bools, versions }: DeviceAttribute): CelValue {
  const list = strings ?? bools ?? ints?.map((item) => BigInt(item)) ?? versions?.map((item) => semverValue(item));
  if (list !== undefined) return ListValue.of(list);
  if (string !== undefined) return string;
  if (bool !== undefined) return bool;
  return version === undefined ? BigInt(int ?? 0) : semverValue(version);
}

class NamedValues<T extends CelValue = CelValue> extends MapValue {
  readonly byName = new Map<string, T>();

  override get size(): number {
    return this.byName.size;
  }

  override get(key: CelValue): CelValue | undefined {
    return typeof key === 'string' ? this.byName.get(key) : undefined;
  }

  override keys(): Iterable<CelValue> {
    return this.byName.keys();
  }
}

const noValues = new NamedValues();

/** Values by the domain of their name, then by the rest of it. Names without a domain are the driver's. Every domain is there, if only empty. */
class ByDomain<T> extends NamedValues<NamedValues> {
  constructor(driver: string, values: Readonly<Record<string, T>>, convert: (value: T) => CelValue) {
    super();
    for (const [name, value] of Object.entries(values)) {
      const slash = name.indexOf('/');
      const domain = slash < 0 ? driver : name.slice(0, slash);
      const values = this.byName.getOrInsertComputed(domain, () => new NamedValues());
      values.byName.set(name.slice(slash + 1), convert(value));
    }
  }

  override get(key: CelValue): CelValue | undefined {
    return typeof key === 'string' ? (this.byName.get(key) ?? noValues) : undefined;
  }
}
