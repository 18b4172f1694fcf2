export * from './kind/define-kind.ts';
export { type Field, type Fields, field } from './kind/field.ts';
export type { KindClient } from './kind/kind-client.ts';
export { type Manifest, type ManifestOptions, manifestsOf, manifestsYaml } from './manifests/manifests.ts';
export { defineOperator, type Operator, type OperatorOptions, type ReconcilerSource } from './operator/operator.ts';
export { type ClusterConnection, LeadingControllers } from './running/leading-controllers.ts';
export { type RunningOperator, type RunOptions, runOperator } from './running/run-operator.driver.ts';
export { type AdmissionRequest, Conversion, Webhook, type WebhookOptions } from './webhooks/webhook.ts';
export { WebhookReviews } from './webhooks/webhook-reviews.ts';
