import { isEnabled } from '@orrery/api/objects';
import { authorizerFunctions } from './authorizer-functions.ts';
import type { CelLibrary } from './cel-function.ts';
import { conversions } from './conversions.ts';
import { formatFunctions } from './format-functions.ts';
import { imageFunctions } from './image-functions.ts';
import { listFunctions, listInclusion } from './list-functions.ts';
import { listTransformations } from './list-transformations.ts';
import { networkFunctions } from './network-functions.ts';
import { operators } from './operators.ts';
import { optionalFunctions } from './optional-functions.ts';
import { quantityFunctions, quantitySignMethod } from './quantity-functions.ts';
import { regexFunctions } from './regex-functions.ts';
import { semverFunctions } from './semver-functions.ts';
import { stringFunctions } from './string-functions.ts';
import { timeFunctions } from './time-functions.ts';
import { urlFunctions } from './url-functions.ts';

/** All functions that stored expressions may call, in any version. */
export const kubernetesLibraries: CelLibrary = [
  ...operators,
  ...conversions,
  ...stringFunctions,
  ...timeFunctions,
  ...regexFunctions,
  ...optionalFunctions,
  ...listFunctions,
  ...listInclusion,
  ...listTransformations,
  ...urlFunctions,
  ...quantityFunctions,
  ...quantitySignMethod,
  ...networkFunctions,
  ...formatFunctions,
  ...semverFunctions,
  ...imageFunctions,
  ...authorizerFunctions,
];

/** Upstream allows a library in new expressions one minor version after it ships, so that a rollback can still evaluate them. */
const availability: readonly (readonly [CelLibrary, isAvailable: () => boolean])[] = [
  [semverFunctions, () => isEnabled('celSemverLibrary')],
  [listTransformations, () => isEnabled('celListsExtension')],
  [listInclusion, () => isEnabled('celIncludesFunction')],
  // Upstream has neither; earlier releases of Orrery did.
  [imageFunctions, () => false],
  [quantitySignMethod, () => false],
];

/** Those that new expressions may not call in the current release. */
export function unavailableLibraries(): CelLibrary[] {
  return availability.filter(([, isAvailable]) => !isAvailable()).map(([library]) => library);
}
