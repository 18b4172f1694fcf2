export { readSimplePath, withSimplePath } from './columns/simple-path.ts';
export {
  type ConditionState,
  conditionIsTrue,
  conditionOf,
  withCondition,
} from './definition/definition-condition.ts';
export { cleanupFinalizer, definitionRules } from './definition/definition-rules.ts';
export { byAge, definitionStatus } from './definition/definition-status.ts';
export { definedResources, storedResource } from './kind/defined-resources.ts';
export {
  mayHaveForeignFields,
  needsLeniency,
  strictDecodingAnnotation,
  versionNamedBy,
} from './kind/strict-decoding.ts';
export { byVersionPriority } from './kind/version-priority.ts';
