import type { FieldType } from '@orrery/api';
import type { Dice } from '../../run/dice.ts';
import { readDocuments } from './samples.ts';
import { fieldsOf, type Site, usualKey } from './sites.ts';

const plainValues = {
  string: ['other', 'blue', 'example.com/other'],
  bytes: ['b3RoZXI=', 'AAEC'],
  int32: [1, 2, 7, 60, 3600],
  int64: [1, 2, 7, 60, 3600],
  double: [1, 2.5],
  boolean: [true, false],
  intOrString: [1, 8080, '30%', 'web'],
  quantity: ['1', '250m', '3Gi'],
  any: [{ type: 'string' }],
};

/** Another sample's name would make the result depend on whether that sample is stored at the moment. */
const unshared = /\.ObjectMeta\.name$|\.metadata$/;

/** Values that are valid for a field, at least in another object. */
export class ValidValues {
  private readonly sitesById: ReadonlyMap<string, Site[]>;
  private readonly enums = readDocuments('enums.yaml')[0] as Record<string, string[]>;

  constructor(sites: readonly Site[]) {
    const shared = sites.filter(({ absentSteps, id }) => absentSteps === 0 && !unshared.test(id));
    this.sitesById = Map.groupBy(shared, ({ id }) => id);
  }

  /** Avoids the site's own value. */
  pick({ id, type, value }: Pick<Site, 'id' | 'type'> & { value?: unknown }, dice: Dice): unknown {
    const listed = type.kind === 'scalar' ? this.enums[id.replace('[]', '').split('.').slice(-2).join('.')] : undefined;
    const known = new Set([...(listed ?? []), ...(this.sitesById.get(id) ?? []).map((site) => site.value)]);
    known.delete(value);
    return known.size > 0 ? dice.pick([...known]) : this.synthesize(id, type, dice);
  }

  private synthesize(id: string, type: FieldType, dice: Dice): unknown {
    switch (type.kind) {
      case 'object':
        return Object.fromEntries(
          fieldsOf(type.typeName)
            .filter(({ required }) => required)
            .map((field) => [field.name, this.pick({ id: `${type.typeName}.${field.name}`, type: field.type }, dice)]),
        );
      case 'list':
        return [this.pick({ id: `${id}[]`, type: type.items }, dice)];
      case 'map':
        return { [usualKey(type.values)]: this.pick({ id: `${id}[]`, type: type.values }, dice) };
      case 'time':
        return `2020-06-1${dice.integer(10)}T08:30:00${type.micro ? '.250000' : ''}Z`;
      default:
        return dice.pick<unknown>(plainValues[type.kind === 'scalar' ? type.scalar : type.kind]);
    }
  }
}
