import { isRecord, type JsonRecord, valueAt } from '../../run/json-path.ts';
import { type Mistake, withMistakes } from './mistakes.ts';
import { lineageOf, type Site } from './sites.ts';

export function jsonPatch(mistakes: readonly Mistake[]): unknown {
  return mistakes.map(({ site, value }) => {
    const path = site.path.map((step) => `/${String(step).replaceAll('~', '~0').replaceAll('/', '~1')}`).join('');
    return value === undefined ? { op: 'remove', path } : { op: site.absentSteps ? 'add' : 'replace', path, value };
  });
}

/** As written by hand: it names only the changed sites. Lists are sent whole, unless a strategic patch merges them by key. */
export function mergePatch(stored: unknown, mistakes: readonly Mistake[], isStrategic: boolean): unknown {
  const changed = withMistakes(stored, mistakes);
  const touched = [...new Set(mistakes.flatMap(({ site }) => lineageOf(site)))];
  const fieldsPatch = (sites: Site[]) => Object.fromEntries(sites.map((site) => [site.path.at(-1), patchAt(site)]));

  function patchAt(site: Site): unknown {
    const children = touched.filter(({ parent }) => parent === site);
    if (children.length === 0) return mistakes.find((mistake) => mistake.site === site)?.value ?? null;
    if (site.type.kind !== 'list') return fieldsPatch(children);
    const key = isStrategic && site.field?.mergeKey;
    return key ? children.map((item) => itemPatch(item, key)) : valueAt(changed, ...site.path);
  }

  function itemPatch(item: Site, key: string): unknown {
    const identity: JsonRecord = { [key]: valueAt(item.value, key) };
    const own = mistakes.find(({ site }) => site === item);
    if (own) return own.value === undefined ? { ...identity, $patch: 'delete' } : own.value;
    const patch = patchAt(item);
    return isRecord(patch) ? { ...identity, ...patch } : patch;
  }

  return fieldsPatch(touched.filter(({ path }) => path.length === 1));
}
