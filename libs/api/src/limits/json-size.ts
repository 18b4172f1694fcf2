/** What a JSON value amounts to. A part that stands in several places counts for each. */
export interface JsonSize {
  /** Objects, lists and scalars, the value itself included; keys do not count. */
  readonly values: number;
  /** Of its compact text, but for escapes; a character counts as one byte. */
  readonly bytes: number;
  /** Objects and lists inside of each other. */
  readonly depth: number;
}

/**
 * The most that a request body may hold, and that copies, aliases or defaults may add to it. `bytes` is upstream's limit. Go's decoder takes a
 * depth of 10,000; here, objects are walked by recursion. What storage accepts has fewer `values`, unless they average less than 6 bytes.
 */
export const requestSizeMax: JsonSize = { values: 250_000, bytes: 3 * 1024 * 1024, depth: 1_000 };

/** Adds up the sizes of values. Stops counting past its limit, so that the cost is bounded whatever a value shares with itself. */
export class JsonTally implements JsonSize {
  values = 0;
  bytes = 0;
  depth = 0;

  constructor(private readonly sizeMax: JsonSize = requestSizeMax) {}

  /** The limit that has been passed, as in `more than 250000 values`. */
  get excess(): string | undefined {
    const { values, bytes, depth } = this.sizeMax;
    if (this.values > values) return `more than ${values} values`;
    if (this.bytes > bytes) return `more than ${bytes} bytes`;
    return this.depth > depth ? `more than ${depth} levels of nesting` : undefined;
  }

  /** False past the limit. `level`: objects and lists around the value. */
  add(value: unknown, level = 0): boolean {
    this.values += 1;
    if (typeof value === 'string') this.bytes += value.length + 2;
    else if (typeof value !== 'object' || value === null) this.bytes += String(value).length;
    else if (!this.addParts(value, level + 1)) return false;
    return this.values <= this.sizeMax.values && this.bytes <= this.sizeMax.bytes;
  }

  private addParts(value: object, level: number): boolean {
    this.depth = Math.max(this.depth, level);
    if (level > this.sizeMax.depth) return false;
    this.bytes += 2;
    if (Array.isArray(value)) {
      this.bytes += Math.max(0, value.length - 1);
      return value.every((item) => this.add(item, level));
    }
    return Object.keys(value).every((key, index) => {
      this.bytes += key.length + (index === 0 ? 3 : 4);
      return this.add((value as Readonly<Record<string, unknown>>)[key], level);
    });
  }
}

/** Which of the given limits the value passes, as in `more than 250000 values`. */
export function sizeExcess(value: unknown, sizeMax: Partial<JsonSize>): string | undefined {
  const tally = new JsonTally({ values: Infinity, bytes: Infinity, depth: requestSizeMax.depth, ...sizeMax });
  tally.add(value);
  return tally.excess;
}
