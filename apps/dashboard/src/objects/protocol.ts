/** What the server and the page exchange about objects. */
import type { Problem as BasicProblem } from '../endpoint/index.ts';

/** A resource in the version in which it is shown. */
export interface Kind {
  /** As kubectl names it: `pods`, `deployments.apps`. */
  readonly id: string;
  readonly group: string;
  readonly version: string;
  readonly resource: string;
  readonly kind: string;
  readonly namespaced: boolean;
  readonly verbs: readonly string[];
  readonly shortNames: readonly string[];
  /** Defined by a CRD, or served by an extension API server. */
  readonly custom: boolean;
}

/** `kind` is a `Kind.id`. `namespace` is empty for cluster-scoped objects. */
export interface ObjectAddress {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
}

/** Status at a glance. `done`: ended successfully. `none`: the object reports no status. */
export type Tone = 'ok' | 'busy' | 'bad' | 'done' | 'none';

export interface Problem extends BasicProblem {
  readonly causes?: readonly { readonly field: string; readonly message: string }[];
}

export interface ListQuery {
  readonly kind: string;
  /** Empty: all namespaces. */
  readonly namespace: string;
  /** Words that a row must contain. Terms with an operator or a comma are label selectors. */
  readonly search: string;
  /** A column's name, or `Namespace`; descending after `-`. Empty: by namespace and name, and Events newest first. */
  readonly sort: string;
  readonly tone?: Tone;
  /** Also Orrery's own and bootstrap objects. A search or a system namespace shows them regardless. */
  readonly system?: boolean;
  /** Only the Events of this `Kind/name`. */
  readonly about?: string;
  readonly offset: number;
  readonly count: number;
}

export interface ListColumn {
  readonly name: string;
  readonly description: string;
  /** Shown by `kubectl get -o wide`. */
  readonly wide: boolean;
}

export interface ListRow {
  readonly namespace: string;
  readonly name: string;
  readonly tone: Tone;
  readonly cells: readonly string[];
}

/** The visible part of a list. With a `problem`, the rows are the last known ones. */
export interface ListWindow {
  readonly kind: Kind;
  readonly columns: readonly ListColumn[];
  readonly loading: boolean;
  readonly problem?: Problem;
  /** Rows that match the query, and all rows but the `hidden` system objects. */
  readonly matching: number;
  readonly total: number;
  readonly hidden: number;
  /** Of the rows that match the search. */
  readonly tones: Readonly<Record<Tone, number>>;
  readonly offset: number;
  readonly rows: readonly ListRow[];
}

export interface SearchResult {
  readonly kinds: readonly {
    readonly kind: Kind;
    readonly count: number;
    /** The first of them. */
    readonly matches: readonly (Omit<ListRow, 'cells'> & { readonly status: string })[];
  }[];
  readonly loading: boolean;
  /** Kinds that could not be listed. */
  readonly unreadable: readonly string[];
}

export interface ShownObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly uid?: string;
    readonly resourceVersion?: string;
    readonly generation?: number;
    readonly creationTimestamp?: string;
    readonly deletionTimestamp?: string;
    readonly finalizers?: readonly string[];
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly ownerReferences?: readonly { readonly apiVersion: string; readonly kind: string; readonly name: string }[];
    readonly managedFields?: readonly FieldWriter[];
  };
}

export interface FieldWriter {
  readonly manager?: string;
  readonly operation?: string;
  readonly subresource?: string;
  readonly time?: string;
  readonly fieldsV1?: unknown;
}

export type Action = 'edit' | 'scale' | 'restart' | 'cordon' | 'uncordon' | 'drain' | 'fail' | 'delete';

/** One object at one moment. */
export interface ObjectState {
  readonly kind: Kind;
  /** With Secret values masked. The last state if it is `deleted`; absent if it is unknown or `encrypted`. */
  readonly object?: ShownObject;
  readonly deleted?: { readonly revision?: number };
  /** It does not exist yet, and is created at this revision. */
  readonly createdAt?: number;
  readonly encrypted?: boolean;
  readonly problem?: Problem;
  readonly tone: Tone;
  readonly status: string;
  /** Upstream's columns. */
  readonly facts: readonly (readonly [name: string, value: string])[];
  /** The actions that the kind has, and whether RBAC permits them. Empty in the past. */
  readonly actions: Readonly<Partial<Record<Action, boolean>>>;
}

export interface OwnerNode extends ObjectAddress {
  readonly kindName: string;
  readonly tone: Tone;
  readonly status: string;
  readonly children: readonly OwnerNode[];
  readonly folds: readonly OwnerFold[];
}

/** Siblings of one kind and status. */
export interface OwnerFold {
  readonly kind: string;
  readonly kindName: string;
  readonly tone: Tone;
  readonly status: string;
  readonly count: number;
  /** The first of them. */
  readonly members: readonly ObjectAddress[];
}

export interface OwnerTree {
  readonly root?: OwnerNode;
  readonly loading: boolean;
  /** Kinds that could not be listed, so that their objects are missing. */
  readonly unreadable: readonly string[];
}

export interface EditRequest extends ObjectAddress {
  /** The YAML that the editor was opened with. Only what differs from it is written. */
  readonly original: string;
  readonly edited: string;
  /** The fields of an earlier conflict, in which the user's values replace the newer ones. */
  readonly overrides?: readonly string[] | undefined;
  readonly dryRun: boolean;
}

export interface EditResult {
  readonly before: ShownObject;
  readonly after: ShownObject;
  /** The paths of the changed fields, masked ones too. */
  readonly fields: readonly string[];
}

/** Expected failures are values, so that the page can show each cause. */
export type Outcome<T> = { readonly value: T; readonly problem?: undefined } | { readonly problem: Problem };
