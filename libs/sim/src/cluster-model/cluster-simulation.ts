import type { ApiObject, ResourceType } from '@orrery/api/objects';
import type { ApiClient } from '@orrery/client';
import type { Operator, ReconcilerSource } from '@orrery/operator';

/** The options of `simulateCluster`. All have defaults. */
export interface ClusterSimulation {
  /** The first seed. It decides the cluster's topology, its plan and the order of all messages. Default 1. */
  readonly seed?: number;
  /** How many consecutive seeds run. Default 1. */
  readonly seeds?: number;
  /** The Kubernetes version, as for `startCluster`. */
  readonly version?: string;
  /** The length of each generated plan. Default 16. */
  readonly steps?: number;
  /** Runs these steps instead of a generated plan, as a failure prints them. */
  readonly plan?: readonly SimulationStep[];
  /** Your reconcilers or operators. Each runs twice with leader election, with the RBAC permissions of its manifests, and is a target of faults. */
  readonly controllers?: readonly (ReconcilerSource | Operator)[];
  /** Your user actions, by name. Plans mix them with the built-in ones. A rejected or lost API request ends the action and is no failure. */
  readonly actions?: Readonly<Record<string, (context: ActionContext) => unknown>>;
  /** Checked after each change of an object. An invariant is synchronous, and fails by throwing or returning false. */
  readonly invariants?: Readonly<Record<string, (objects: ClusterObjects, change: ObjectChange) => unknown>>;
  /** As `invariants`, but these only have to hold once the cluster has recovered from the last fault. */
  readonly eventually?: Readonly<Record<string, (objects: ClusterObjects) => unknown>>;
  /** Names of built-in actions and faults that generated plans leave out. */
  readonly without?: readonly string[];
  /** Virtual time that the cluster may take to converge and fall silent. Default `18m`, which covers a work queue's longest backoff. */
  readonly patience?: string | number;
  /** How many runs may be spent on shrinking a failed plan. Default 40, or 0 with `plan`. */
  readonly shrinkRuns?: number;
}

/** One user action or fault. Leaving a step out changes neither the time nor the seed of the others. */
export interface SimulationStep {
  /** Milliseconds of virtual time since the cluster became ready. */
  readonly at: number;
  /** The name of the action or fault. */
  readonly action: string;
  /** Decides the step's target, sizes and duration. */
  readonly seed: number;
}

/** What an action works with. */
export interface ActionContext {
  /** The API as an administrator, over the faulty network. */
  readonly api: ApiClient;
  /** Reads the cluster's current objects. */
  readonly objects: ClusterObjects;
  /** One of the choices, by the step's seed. Without any, the step is skipped. */
  pick<T>(choices: readonly T[]): T;
  /** Describes the step in a failure's timeline. */
  note(text: string): void;
}

/** All stored objects as of one revision. Custom resources are in their storage version. Do not modify them. */
export interface ClusterObjects {
  /** Of all namespaces, unless one is given. */
  list<T extends ApiObject>(type: ResourceType<T>, namespace?: string): T[];
  /** The current object, or `undefined`. */
  get<T extends ApiObject>(
    type: ResourceType<T>,
    key: { readonly namespace?: string; readonly name: string },
  ): T | undefined;
}

/** One entry of the registry log. */
export interface ObjectChange<T extends ApiObject = ApiObject> {
  /** What the write did. */
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED';
  /** The API group; empty for the core group. */
  readonly group: string;
  /** The plural, as in a URL: `deployments`. */
  readonly resource: string;
  /** For a deletion, the last state. */
  readonly object: T;
  /** The object before the write, if it existed. */
  readonly previous: T | undefined;
  /** Who made the request. */
  readonly user: string;
  /** Of the request: `status`, `eviction`, or empty. */
  readonly subresource: string;
}

/** A seed that has passed. */
export interface SimulatedRun {
  /** Repeats this run. */
  readonly seed: number;
  /** The steps that it took. */
  readonly plan: readonly SimulationStep[];
  /** Of the whole registry log: the same for each run of a seed. */
  readonly digest: string;
  /** How many revisions the cluster wrote. */
  readonly revisions: number;
  /** How many faults were injected. */
  readonly faults: number;
  /** The virtual time that it took. */
  readonly simulatedMs: number;
  /** The steps and faults as text. */
  readonly timeline: string;
}

/** `simulateCluster` has found a bug. The message has the timeline, and a test that reproduces it. */
export class ClusterBugError extends Error {
  override readonly name = 'ClusterBugError';

  constructor(
    story: string,
    /** The name of the check that failed. */
    readonly check: string,
    /** The options that reproduce it, with the shrunk plan. */
    readonly replay: { readonly seed: number; readonly plan: readonly SimulationStep[]; readonly version?: string },
    options?: ErrorOptions,
  ) {
    super(story, options);
  }
}
