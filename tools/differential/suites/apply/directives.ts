import type { Dice } from '../../run/dice.ts';
import { isRecord, type JsonRecord, valueAt } from '../../run/json-path.ts';
import type { Stage } from './stage.ts';
import { type Part, partsOf } from './variants.ts';

/** Adds a directive of strategic merge to the patch, now and then a malformed one. */
export function direct({ dice, subject }: Stage, patch: JsonRecord, live: JsonRecord): JsonRecord {
  const parts = partsOf(patch);
  const lists = parts.filter(({ value }) => Array.isArray(value));
  if (lists.length === 0 || dice.chance(0.35)) {
    directObject(dice.pick([patch, ...parts.map(({ value }) => value).filter(isRecord)]), dice);
    return patch;
  }
  const list = dice.pick(lists);
  const liveItems = partsOf(live).find(({ key }) => key === list.key)?.value ?? [];
  directList(list, liveItems as unknown[], subject.mergeKeys[list.key], dice);
  return patch;
}

function directObject(object: JsonRecord, dice: Dice): void {
  const keys = Object.keys(object);
  const right = [
    { $patch: 'replace' },
    { $patch: 'delete' },
    { $retainKeys: keys },
    { $retainKeys: [...keys, 'name'] },
  ];
  const wrong = [
    { $patch: dice.pick(['merge', 'remove', true, null]) },
    { $retainKeys: dice.pick([keys.slice(1), 'name', null]) },
    { $setElementOrder: [] },
    { $deleteFromPrimitiveList: [] },
    { [`$setElementOrder/${dice.pick([...keys, 'absent'])}`]: [] },
    { $replace: true },
  ];
  Object.assign(object, dice.pick<object>(dice.chance(0.65) ? right : wrong));
}

function directList({ holder, key, value }: Part, live: unknown[], mergeKey: string | undefined, dice: Dice): void {
  const items = value as unknown[];
  const identity = (item: unknown) => (mergeKey ? { [mergeKey]: valueAt(item, mergeKey) } : item);
  const named = items.map(identity);
  const others = live.map(identity).filter((item) => !JSON.stringify(named).includes(JSON.stringify(item)));
  const order = (wanted: unknown) => Object.assign(holder, { [`$setElementOrder/${key}`]: wanted });
  const remove = (gone: unknown[]) => {
    if (gone.some(isRecord)) items.push(...gone.map((item) => ({ ...(item as object), $patch: 'delete' })));
    else holder[`$deleteFromPrimitiveList/${key}`] = gone;
  };
  dice.pick<() => unknown>([
    () => remove(others),
    () => [remove(others.slice(0, 1)), order(named)],
    () => order(dice.pick([named, [...others, ...named], [...named, ...others]])),
    () => order(dice.sample([...named, ...others], 3)),
    () => [order(dice.sample(live.map(identity), 3)), delete holder[key]],
    () => order(dice.pick([[], null, 'name', ['a'], [{}]])),
    () => items.splice(dice.integer(items.length + 1), 0, { $patch: 'replace' }),
    () => items.push({ $patch: dice.pick(['delete', 'merge', 'Replace']) }),
    () =>
      Object.assign(holder, {
        [key]: undefined,
        [`$deleteFromPrimitiveList/${key}`]: dice.pick([named, null, 'a', [1]]),
      }),
  ])();
}
