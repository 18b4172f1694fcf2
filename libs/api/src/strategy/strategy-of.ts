import type { ResourceInfo } from '../resource/resource-table.ts';
import { GenericStrategy } from './generic-strategy.ts';
import { rulesOf } from './rules-of.ts';
import type { Strategy } from './strategy.ts';

const strategies = new WeakMap<ResourceInfo, Strategy>();

/** The strategy of a resource; a resource without rules of its own has the generic one. */
export function strategyOf(info: ResourceInfo): Strategy {
  return info.strategy ?? strategies.getOrInsertComputed(info, () => new GenericStrategy(info, rulesOf(info)));
}
