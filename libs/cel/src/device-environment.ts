import { isEnabled } from '@orrery/api/objects';
import { CelEnvironment } from './environment.ts';
import { listInclusion } from './library/list-functions.ts';
import { semverFunctions } from './library/semver-functions.ts';
import { objectType, types } from './types/cel-type.ts';

export const deviceTypeName = 'kubernetes.DRADevice';

const deviceType = objectType(deviceTypeName, () => ({
  driver: types.string,
  allowMultipleAllocations: types.bool,
  attributes: types.map(types.string, types.map(types.string, types.dyn)),
  capacity: types.map(types.string, types.map(types.string, types.opaque('kubernetes.Quantity'))),
}));

/** What the device selectors of Dynamic Resource Allocation may name. */
export const deviceEnvironment = CelEnvironment.kubernetes.with({ device: deviceType }).withBindings();

/** As `forNewExpressions`. Device selectors had two libraries before other expressions did. */
export function newDeviceSelectorEnvironment(): CelEnvironment {
  const lists = isEnabled('DRAListTypeAttributes') ? [listInclusion] : [];
  return deviceEnvironment.forNewExpressions(new Set(), [semverFunctions, ...lists]);
}
