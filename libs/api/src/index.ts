export { addressInCidr, type Cidr, lastOffset, offsetInCidr, parseCidr, parseCidrs } from './addresses/cidr.ts';
export * from './addresses/go-url.ts';
export { hostAndPort, isIpv4, isIpv6 } from './addresses/ip-address.ts';
export { podAddress } from './addresses/object-addresses.ts';
export { applyDefaults } from './defaulting/apply-defaults.ts';
export * from './discovery/aggregated-discovery.ts';
export {
  type ApiVersions,
  apiGroup,
  apiGroupList,
  apiResourceList,
  apiVersions,
} from './discovery/discovery-documents.ts';
export * from './errors/api-error.ts';
export * from './errors/api-errors.ts';
export * from './errors/field-error.ts';
export * from './errors/findings.ts';
export { goJson } from './errors/go-json.ts';
export { goFloat } from './errors/go-number.ts';
export { goQuote } from './errors/go-quote.ts';
export * from './generated/kinds.ts';
export * from './limits/json-size.ts';
export * from './limits/sliced.ts';
export { checkJsonValueCount } from './limits/too-many-values.ts';
export * from './managed-fields/apply-conflicts.ts';
export { builtInMergeSchema } from './managed-fields/built-in-merge-schema.ts';
export { misfitOf } from './managed-fields/check-applied-value.ts';
export * from './managed-fields/field-manager.ts';
export { ManagedFieldsError } from './managed-fields/managed-fields-error.ts';
export { managedFieldsProblem } from './managed-fields/managers.ts';
export * from './managed-fields/merge-schema.ts';
export { mergeValues } from './managed-fields/merge-values.ts';
export { kindText, objectText } from './managed-fields/object-text.ts';
export * from './managed-fields/resource-versions.ts';
export { ScaleManagers } from './managed-fields/scale-managers.ts';
export { settableFields } from './managed-fields/settable-fields.ts';
export { canonicalJson } from './object/canonical-json.ts';
export * from './object/convert-version.ts';
export { deepEqual } from './object/deep-equal.ts';
export * from './object/frozen-json.ts';
export * from './object/object-json.ts';
export { semanticEqual } from './object/semantic-equal.ts';
export * from './object/written-objects.ts';
export { loadDescriptions, type TypeDescription, type TypeDescriptions } from './openapi/descriptions.ts';
export type { JsonSchema } from './openapi/json-schema.ts';
export { openApiV2ProtobufContentType } from './openapi/media-types.ts';
export * from './openapi/open-api.ts';
export { patchText } from './patch/go-text.ts';
export * from './patch/json-patch.ts';
export { encodeInOrder, type KeyOrders, structOrders } from './patch/key-order.ts';
export * from './patch/merge-patch.ts';
export * from './patch/patch-error.ts';
export { applyStrategicMergePatch, spentPatchText } from './patch/strategic-merge-patch.ts';
export * from './pod-security/pod-violations.ts';
export * from './pod-security/policy.ts';
export * from './protobuf/envelope.ts';
export * from './protobuf/protobuf-error.ts';
export * from './quantity/quantity.ts';
export * from './quota/amounts.ts';
export * from './quota/charge-quota.ts';
export * from './quota/evaluator-of.ts';
export * from './quota/pod-resources.ts';
export * from './quota/quota-evaluator.ts';
export { isInScopes, scopesOf } from './quota/quota-scopes.ts';
export * from './release/current-release.ts';
export * from './release/kubernetes-release.ts';
export * from './release/release-choice.ts';
export * from './request/boolean-parameter.ts';
export * from './resource/custom-kind.ts';
export { defaultClassOf } from './resource/default-class.ts';
export * from './resource/group-version.ts';
export * from './resource/resource-table.ts';
export * from './resource/resource-type.ts';
export * from './resource/runtime-config.ts';
export * from './schema/check-shape.ts';
export { copyJson } from './schema/copy-json.ts';
export { decodeTime } from './schema/decode-time.ts';
export * from './schema/inexact-integers.ts';
export * from './schema/json-object.ts';
export { jsonSyntaxFault } from './schema/json-syntax-fault.ts';
export { normalized } from './schema/normalized.ts';
export * from './schema/parse-json-strict.ts';
export { asSent, copyAsSent, hasSentEmpty } from './schema/sent-empty.ts';
export { jsonKind } from './schema/type-error.ts';
export * from './schema/type-schemas.ts';
export * from './selectors/field-selector.ts';
export * from './selectors/fields-of.ts';
export * from './selectors/label-format.ts';
export * from './selectors/label-selector.ts';
export * from './selectors/selector-error.ts';
export * from './simulation/simulated-pod-rule.ts';
export * from './status/conditions.ts';
export * from './status/pod-predicates.ts';
export { validateWebhookClient } from './strategy/admission-registration/webhook-client-validation.ts';
export { type AccessReview, validateAccessReview } from './strategy/authorization/access-review-validation.ts';
export { validateBindingTarget } from './strategy/binding/binding-rules.ts';
export { validateDomainPrefixedPath } from './strategy/domain-name/domain-name-validation.ts';
export { GenericStrategy } from './strategy/generic-strategy.ts';
export type { KindRules } from './strategy/kind-rules.ts';
export {
  generatedName,
  prepareMetaForCreate,
  prepareMetaForUpdate,
} from './strategy/object-meta/object-meta-preparation.ts';
export {
  validateAnnotations,
  validateImmutable,
  validateLabels,
  validateMeta,
  validateMetaUpdate,
} from './strategy/object-meta/object-meta-validation.ts';
export * from './strategy/pod/pod-references.ts';
export { ratcheting, withoutRatcheted } from './strategy/ratcheting.ts';
export { repeatsIn } from './strategy/repeats.ts';
export { isExtendedResource } from './strategy/resource-amounts/resource-names.ts';
export { validateClusterIps } from './strategy/service/cluster-ips-validation.ts';
export { type IpFamily, ipFamilyOf } from './strategy/service/ip-validation.ts';
export { needsClusterIp, needsHealthCheckPort } from './strategy/service/service-needs.ts';
export * from './strategy/strategy.ts';
export * from './strategy/strategy-of.ts';
export { ageOf, humanDuration } from './table/human-duration.ts';
export { type Column, columnPrinter, definitionOf, nameColumn, type Printer } from './table/printer.ts';
export * from './table/table.ts';
export * from './table/table-document.ts';
export * from './version/versioned-fact.ts';
export { claimClass, defaultStorageClass } from './volumes/storage-class.ts';
