/** The SDK, and what a controller needs that runs outside of a test: a host, and where its lines go. */

export type { Selection } from '@orrery/client';
export {
  type AnyReconciler,
  ControllerMetrics,
  type ControllerProblem,
  ControllerRuntime,
  type ControllerRuntimeOptions,
  conditionOf,
  DeclarationError,
  type Desired,
  done,
  guardWithFinalizer,
  isConditionTrue,
  isPodActive,
  isPodAvailable,
  isPodReady,
  isPodTerminal,
  may,
  NotAReconcilerError,
  type Outcome,
  OwnedObjects,
  podCondition,
  type ReconcileContext,
  type ReconcileResult,
  Reconciler,
  type ReconcilerInstance,
  type ReconcilerOptions,
  type Right,
  RunTimeoutError,
  requeueAfter,
  type StatusCondition,
  type SyncContext,
  type SyncingReconciler,
  type SyncResult,
  select,
  TerminalError,
  type Tracer,
  type Verb,
  type Watch,
  watch,
  watchAdoptable,
  withCondition,
} from '@orrery/controller';
export {
  type AdmissionRequest,
  Conversion,
  type DefinedKind,
  defineKind,
  defineOperator,
  type Field,
  type Fields,
  field,
  type HealthChecks,
  type Kind,
  type KindClient,
  type KindOptions,
  type LeaseTiming,
  type Manifest,
  type ManifestOptions,
  manifestsOf,
  manifestsYaml,
  type ObjectOf,
  type Operator,
  type OperatorOptions,
  type ReconcilerSource,
  type RunningOperator,
  type RunOptions,
  runOperator,
  Webhook,
  type WebhookOptions,
} from '@orrery/operator';
export { createLogger, forEachBounded, type Host, type Logger, systemHost } from '@orrery/runtime';

// Exported for programs that import them already.

export {
  /** @deprecated Internal to Orrery. */
  adoptersOf,
  /** @deprecated Internal to Orrery. */
  applyClaim,
  /** @deprecated Internal to Orrery. */
  availableAt,
  /** @deprecated Internal to Orrery. */
  type Claim,
  /** @deprecated Internal to Orrery. */
  ClaimableObjects,
  /** @deprecated Use `OperatorModule` of `orrery/nest`. */
  ControllerModule,
  /** @deprecated Use `OperatorModule` of `orrery/nest`. */
  type ControllerModuleOptions,
  /** @deprecated Internal to Orrery. */
  checkOptionNames,
  /** @deprecated Internal to Orrery. */
  checkResourceType,
  /** @deprecated Internal to Orrery. */
  followedTypes,
  /** @deprecated Internal to Orrery. */
  kebabCase,
  /** @deprecated Internal to Orrery. */
  labelId,
  /** @deprecated Internal to Orrery. */
  nextAvailabilityIn,
  /** @deprecated Internal to Orrery. */
  PodsOfClaims,
  /** @deprecated Internal to Orrery. */
  PodsOfNodes,
  /** @deprecated Internal to Orrery. */
  planClaim,
  /** @deprecated Internal to Orrery. */
  problemText,
  /** @deprecated Internal to Orrery. */
  type ReconcilerSettings,
  /** @deprecated Internal to Orrery. */
  readySince,
  /** @deprecated Internal to Orrery. */
  removeOwners,
  /** @deprecated Internal to Orrery. */
  requeueAfterShortest,
  /** @deprecated Internal to Orrery. */
  SelectedPods,
  /** @deprecated Internal to Orrery. */
  setOwners,
  /** @deprecated Internal to Orrery. */
  settingsOf,
} from '@orrery/controller';
export {
  /** @deprecated Internal to Orrery. */
  type ClusterConnection,
  /** @deprecated Internal to Orrery. */
  isDefinedKind,
  /** @deprecated Use `runOperator`. */
  LeadingControllers,
  /** @deprecated Internal to Orrery. */
  WebhookReviews,
} from '@orrery/operator';
export type { LoggerOptions, SystemHostOptions } from '@orrery/runtime';
