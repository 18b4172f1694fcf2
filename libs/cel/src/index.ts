export {
  admissionEnvironment,
  appliedObjectType,
  jsonPatchesType,
  mutationEnvironment,
  variablesTypeName,
  withPolicyVariables,
} from './admission-environment.ts';
export type { CompiledExpression } from './compiled-expression.ts';
export { CostBudget } from './cost/cost-budget.ts';
export type { CostEstimate } from './cost/cost-estimate.ts';
export {
  deviceEnvironment,
  deviceTypeName,
  exceedsSelectorCost,
  newDeviceSelectorEnvironment,
} from './device-environment.ts';
export { CelEnvironment, CelResultTypeError, type CompileOptions } from './environment.ts';
export type { Activation } from './evaluator/evaluator.ts';
export { expressionsIn } from './expressions-in.ts';
export {
  type AskAuthorizer,
  type AuthorizationAnswer,
  type AuthorizationQuestion,
  AuthorizerValue,
  type ResourceQuestion,
} from './library/authorizer-functions.ts';
export { boundedRegex, regexSizeOf } from './library/bounded-regex.ts';
export type { CelLibrary } from './library/cel-function.ts';
export { quantityValue } from './library/quantity-functions.ts';
export { semverValue } from './library/semver-functions.ts';
export { trimSpace } from './library/string-functions.ts';
export type { CelSchema } from './schema/cel-schema.ts';
export { escapeFieldName } from './schema/escape-name.ts';
export { typeOfKind } from './schema/kind-type.ts';
export { schemaDurationNanos } from './schema/schema-duration.ts';
export { type SchemaTypeOptions, typeOfSchema, valueCountMax } from './schema/schema-type.ts';
export { goTypeName, valueOfSchema } from './schema/schema-value.ts';
export { CelCompileError, type CelIssue, CelProgramError } from './syntax/cel-issue.ts';
export type { Expression } from './syntax/expression.ts';
export { parse as parseExpression } from './syntax/parser.ts';
export { type CelType, type ObjectType, objectType, types, typeText } from './types/cel-type.ts';
export { type CelValue, OpaqueValue, OptionalValue, typeNameOf, UintValue } from './values/cel-value.ts';
export { DurationValue } from './values/duration-value.ts';
export { jsonOfValue, valueOfJson } from './values/json-value.ts';
export { ListValue } from './values/list-value.ts';
export { BuiltMap, MapValue } from './values/map-value.ts';
export { ObjectValue } from './values/object-value.ts';
export { CelRuntimeError, CostExceededError } from './values/runtime-errors.ts';
export { TimestampValue } from './values/timestamp-value.ts';
