import type { FieldError } from '../errors/field-error.ts';
import type { Sliced } from '../limits/sliced.ts';
import type { GroupVersion } from '../resource/group-version.ts';
import type { ApiObject } from '../resource/resource-type.ts';

/** A user as authentication found them. */
export interface RequestUser {
  readonly name: string;
  readonly uid?: string;
  readonly groups: readonly string[];
  readonly extra?: Readonly<Record<string, readonly string[]>>;
}

/** What preparing an object needs from outside. */
export interface StrategyContext {
  /** Now, as `metav1.Time` (RFC 3339 with whole seconds). */
  readonly now: string;
  /** Namespace of the request; `''` for cluster-scoped resources. */
  readonly namespace: string;
  /** Who asks; absent where the server itself writes. */
  readonly user?: RequestUser;
  newUid(): string;
  /** Five random characters for `generateName`. */
  nameSuffix(): string;
  /** Sends a warning, even if the request then fails. */
  readonly warn?: (text: string) => void;
}

/** See the methods of `Strategy` with the same names. `warn` gets the failed CEL rules that are ratcheted. */
export interface SlicedValidation {
  validate(object: ApiObject): Sliced<FieldError[]>;
  validateUpdate(object: ApiObject, old: ApiObject, warn?: (text: string) => void): Sliced<FieldError[]>;
  validateStatusUpdate(object: ApiObject, old: ApiObject, warn?: (text: string) => void): Sliced<FieldError[]>;
}

/** How the life of a resource's objects is ruled. All calls expect objects that `applyDefaults` has seen. */
export interface Strategy {
  /** Names the object, gives it identity, and clears what only the server or the status may say. Changes `object`. */
  prepareForCreate(object: ApiObject, context: StrategyContext): void;
  /** Keeps the old status and identity, bumps `generation` where the spec changed. Changes `object`. */
  prepareForUpdate(object: ApiObject, old: ApiObject, context: StrategyContext): void;
  /** Keeps everything but the status (and the metadata that a status update may change). Changes `object`. */
  prepareForStatusUpdate(object: ApiObject, old: ApiObject, context: StrategyContext): void;
  /** For subresources that write another part than the status. Changes `object`. */
  prepareForSubresourceUpdate?(subresource: string, object: ApiObject, old: ApiObject, context: StrategyContext): void;
  /** `requested`: the version of the request; absent where that makes no difference. */
  validate(object: ApiObject, requested?: GroupVersion): FieldError[];
  /** Includes everything that `validate` finds. */
  validateUpdate(object: ApiObject, old: ApiObject, requested?: GroupVersion): FieldError[];
  validateStatusUpdate(object: ApiObject, old: ApiObject): FieldError[];
  /** The same three checks for a caller that can pause, where their cost does not follow from the object's size. */
  readonly sliced?: SlicedValidation;
  validateSubresourceUpdate?(subresource: string, object: ApiObject, old: ApiObject): FieldError[];
  /** What the client is warned of, of an object that has been prepared. `old` only for updates. */
  warnings?(object: ApiObject, old: ApiObject | undefined): string[];
  statusWarnings?(object: ApiObject): string[];
  /** Marks an object whose deletion is asked for the first time, before it is decided whether it stays for a while. Changes `object`. */
  prepareForDelete?(object: ApiObject, context: StrategyContext): void;
  /** Seconds between the request to delete and the deletion; 0 = at once. Only pods have more. */
  gracePeriodSeconds(object: ApiObject, options: { readonly gracePeriodSeconds?: number }): number;
  /**
   * `OrphanByDefault`: a deletion without a propagation policy orphans the dependents. `Unsupported`: every policy is ignored. Absent: a deletion
   * without a policy is a background deletion.
   */
  readonly garbageCollection?: 'OrphanByDefault' | 'Unsupported' | undefined;
  /** The warning for a deletion without a propagation policy. */
  readonly defaultPropagationWarning?: string | undefined;
  /** An update without `resourceVersion` replaces whatever is there. */
  readonly allowsUnconditionalUpdate: boolean;
  /** An update of an object that does not exist creates it. */
  readonly allowsCreateOnUpdate: boolean;
}
