import { isEnabled } from '@orrery/api/objects';
import type { CompiledExpression } from './compiled-expression.ts';
import { CelEnvironment } from './environment.ts';
import { listInclusion } from './library/list-functions.ts';
import { semverFunctions } from './library/semver-functions.ts';
import { type CelType, objectType, types } from './types/cel-type.ts';

export const deviceTypeName = 'kubernetes.DRADevice';

const selectorCostMax = 1_000_000;
const entryCountMax = 32;
const domain: CelType = { kind: 'string', lengthMax: 63 };
const byName = { kind: 'map', key: { kind: 'string', lengthMax: 32 }, countMax: entryCountMax } as const;

const deviceType = objectType(deviceTypeName, () => ({
  driver: domain,
  allowMultipleAllocations: types.bool,
  attributes: types.map(
    domain,
    { ...byName, value: { kind: 'dyn', lengthMax: 64 }, boundsSelections: true },
    entryCountMax,
  ),
  capacity: types.map(domain, { ...byName, value: types.opaque('kubernetes.Quantity') }, entryCountMax),
}));

/** What the device selectors of Dynamic Resource Allocation may name. */
export const deviceEnvironment = CelEnvironment.kubernetes.with({ device: deviceType }).withBindings();

/** As `forNewExpressions`. Device selectors had two libraries before other expressions did. */
export function newDeviceSelectorEnvironment(): CelEnvironment {
  const lists = isEnabled('DRAListTypeAttributes') ? [listInclusion] : [];
  return deviceEnvironment.forNewExpressions(new Set(), [semverFunctions, ...lists]);
}

/** On the largest device that validation allows. */
export function exceedsSelectorCost(selector: CompiledExpression): boolean {
  return selector.estimateCostOver(deviceType).max > selectorCostMax;
}
