import { invariant } from '@orrery/runtime';
import { rawJson } from '../../run/api-connection.ts';
import type { Dice } from '../../run/dice.ts';
import { interfere, type Mistake, mistakeAt } from './mistakes.ts';
import type { PickedCase, Sample } from './samples.ts';
import { type Site, sitesOf } from './sites.ts';
import { ValidValues } from './valid-values.ts';

const casesPerSample = 75;
const casesPerValue = 8;

/** Kinds differ in what they check of their metadata. */
const casesOfEachKind: readonly PickedCase[] = [
  { path: 'metadata.finalizers', value: ['bare'] },
  { path: 'metadata.generateName', value: 'My_Name' },
];

/** Decides which mistakes are made in which sample. */
export class Plan {
  private readonly sites: ReadonlyMap<Sample, Site[]>;
  private readonly values: ValidValues;
  /** For each field of each type, its site in the sample that comes closest to having it. */
  private readonly closest = new Map<string, Site>();

  constructor(samples: readonly Sample[]) {
    this.sites = new Map(samples.map((sample) => [sample, sitesOf(sample)]));
    const all = [...this.sites.values()].flat();
    this.values = new ValidValues(all);
    for (const site of all)
      if (site.field && site.absentSteps < (this.closest.get(site.id)?.absentSteps ?? Infinity))
        this.closest.set(site.id, site);
  }

  picked(sample: Sample): Mistake[] {
    const isFirstOfKind = [...this.sites.keys()].find(({ resource }) => resource === sample.resource) === sample;
    return [...sample.cases, ...(isFirstOfKind ? casesOfEachKind : [])].map(({ path, value, json }) => {
      const site = this.sites.get(sample)?.find((one) => one.absentSteps <= 1 && one.path.join('.') === path);
      invariant(site, `${sample.title} has no place for ${path}`);
      return { label: `${path} picked`, site, value: json === undefined ? value : rawJson(json) };
    });
  }

  /** One site for each case. From scale 1, the targets of all samples include every field. */
  targets(sample: Sample, scale: number, dice: Dice): Site[] {
    const sites = this.sites.get(sample) ?? [];
    const size = sites.filter(({ absentSteps }) => absentSteps === 0).length;
    const pools = Map.groupBy(sites, poolOf);
    const lots = [...pools].flatMap(([name, pool]) => Array<Site[]>(poolWeights[name]).fill(pool));
    const length = Math.ceil((casesPerSample + casesPerValue * size) * scale);
    return [
      ...sites.filter((site) => this.closest.get(site.id) === site && dice.chance(scale)),
      ...Array.from({ length }, () => dice.pick(dice.pick(lots))),
    ];
  }

  /** The mistakes of each case: one, or sometimes two. No two cases are the same. */
  cases(sample: Sample, scale: number, dice: Dice): Mistake[][] {
    const targets = this.targets(sample, scale, dice);
    const made = new Set<string>();
    return targets.flatMap((target) => {
      const first = mistakeAt(target, this.values, dice);
      const isPair = dice.chance(0.08) || made.has(identityOf([first]));
      const second = isPair && mistakeAt(dice.pick(targets), this.values, dice);
      const mistakes = second && !interfere(first, second) ? [first, second] : [first];
      if (made.has(identityOf(mistakes))) return [];
      made.add(identityOf(mistakes));
      return [mistakes];
    });
  }
}

/** Without weights, metadata and the many absent fields would crowd out what is particular to a sample. */
const poolWeights = { present: 28, absent: 8, deep: 3, name: 1, metadata: 3 };

function poolOf({ path, absentSteps }: Site): keyof typeof poolWeights {
  if (path[0] === 'metadata' && path[1] === 'name') return 'name';
  if (['apiVersion', 'kind', 'metadata'].includes(String(path[0]))) return 'metadata';
  if (absentSteps === 0) return 'present';
  return absentSteps === 1 ? 'absent' : 'deep';
}

function identityOf(mistakes: readonly Mistake[]): string {
  return JSON.stringify(mistakes.map(({ site, value }) => ({ path: site.path, value })));
}
