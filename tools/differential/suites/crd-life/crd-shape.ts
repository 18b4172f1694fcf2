import type { Dice } from '../../run/dice.ts';
import { integer, objectOf, text } from '../custom-resources/test-crd.ts';

export const versionNames = ['v1', 'v2', 'v3'];
export const fieldNames = ['a', 'b', 'c', 'd'];
const fieldSchemas = [integer, integer, { ...integer, default: 7 }, { ...integer, maximum: 5 }, text];

interface Version {
  served: boolean;
  fields: Record<string, object>;
}

/** What a sequence changes of its CRD. */
export class CrdShape {
  readonly versions = new Map<string, Version>([
    ['v1', { served: true, fields: { a: integer, b: integer } }],
    ['v2', { served: true, fields: { a: integer, b: integer, c: integer } }],
  ]);
  storage = 'v1';
  /** The webhook's path, or `none`. */
  conversion: 'none' | 'copies' | 'swaps' | 'fails' = 'none';
  private generation = 0;

  get served(): string[] {
    return [...this.versions].flatMap(([name, { served }]) => (served ? [name] : []));
  }

  /** In the warning of every response, once the server uses the last `spec`. */
  get marker(): string {
    return `generation ${this.generation}.`;
  }

  change(dice: Dice): void {
    const name = dice.pick(versionNames);
    const version = this.versions.get(name);
    if (!version) {
      this.add(name);
      return;
    }
    const isNeeded = this.served.join() === name;
    const kind = dice.pick(['set', 'set', 'unset', 'serve', 'remove', 'store', 'store', 'convert', 'convert']);
    if (kind === 'set') version.fields[dice.pick(fieldNames)] = dice.pick(fieldSchemas);
    if (kind === 'unset') delete version.fields[dice.pick(fieldNames)];
    if (kind === 'serve') version.served = isNeeded || !version.served;
    if (kind === 'store') this.storage = name;
    if (kind === 'convert') this.conversion = dice.pick(['none', 'copies', 'swaps', 'fails']);
    if (kind !== 'remove' || isNeeded) return;
    this.versions.delete(name);
    if (this.storage === name) this.storage = dice.pick(this.served);
  }

  /** Makes every object readable in every version, with a new default that a stale copy lacks. */
  repair(): void {
    for (const name of versionNames) if (!this.versions.has(name)) this.add(name);
    for (const version of this.versions.values()) {
      version.served = true;
      version.fields[`since${this.generation}`] = { ...integer, default: 1 };
    }
    if (this.conversion === 'fails') this.conversion = 'copies';
  }

  /** The CRD's next `spec.versions`. */
  nextVersions() {
    this.generation += 1;
    return [...this.versions].map(([name, { served, fields }]) => ({
      name,
      served,
      storage: name === this.storage,
      deprecated: true,
      deprecationWarning: this.marker,
      subresources: { status: {} },
      schema: { openAPIV3Schema: objectOf({ spec: objectOf({ ...fields }), status: objectOf({ seen: integer }) }) },
    }));
  }

  private add(name: string): void {
    this.versions.set(name, { served: true, fields: { ...this.versions.get(this.storage)?.fields } });
  }
}
