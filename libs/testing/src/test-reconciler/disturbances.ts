import {
  ApiError,
  type ApiObject,
  type ConfigMap,
  isNotFound,
  keyOf,
  keyText,
  Pod,
  type ResourceType,
} from '@orrery/api/objects';
import type { TestCluster } from '../test-cluster.ts';
import { driftPatch, isKeptByOwner } from '../trials/drift.ts';
import { disturbObject, loseNode } from '../trials/idle-faults.ts';
import type { Fault, ReconcilerTest } from './reconciler-test.ts';
import type { TrialRecord } from './trial-record.ts';

type Type = ResourceType<ApiObject>;

interface Disturbance {
  readonly fault: Fault;
  readonly target: string;
  strike(): Promise<unknown>;
  /** Of an edit. No controller can repair a generated value, and only a deletion shows whether it is one. */
  readonly edit?: {
    deleteInstead(): Promise<unknown>;
    /** Whether the object that replaces the deleted one has a new value in the edited field. */
    isGeneratedIn(replacement: ApiObject): boolean;
  };
}

export interface DisturbedTrial {
  readonly cluster: TestCluster;
  readonly test: ReconcilerTest;
  readonly record: TrialRecord;
  /** What the reconcilers are for. */
  readonly kinds: readonly Type[];
  /** The uids of the objects that they have created. */
  readonly created: ReadonlySet<string>;
  rest(): Promise<void>;
}

/** What others do to a controller's objects when it is at rest. */
export class Disturbances {
  private readonly offered = new Set<string>();

  constructor(readonly trial: DisturbedTrial) {}

  /** Each once, after the first step that makes it possible. */
  async *offers(): AsyncIterable<Disturbance> {
    for (const source of [this.drift(), this.recreations(), this.losses()]) {
      for await (const one of source) {
        const id = one.fault.startsWith('lost-') ? one.fault : `${one.fault} ${one.target}`;
        if (this.offered.has(id)) continue;
        this.offered.add(id);
        yield { ...one, strike: () => one.strike().catch((error: unknown) => this.noteDenial(error)) };
      }
    }
  }

  /** The namespace controller and the garbage collector run. */
  get hasAllControllers(): boolean {
    const { cluster, test } = this.trial;
    return cluster.units.includes('controller-manager-1') && !test.cluster?.controllers;
  }

  /** The objects that the reconcilers are for. */
  async reconciled(): Promise<ApiObject[]> {
    const objects: ApiObject[] = [];
    for (const type of this.trial.kinds) objects.push(...(await this.list(type)));
    return objects;
  }

  /** An operator may protect its objects with a webhook instead of repairing them. */
  private noteDenial(error: unknown): void {
    const code = error instanceof ApiError ? (error.status.code ?? 500) : 500;
    // A missing or changed object denies nothing: that fault has not struck.
    if (code >= 500 || code === 404 || code === 409) throw error;
    this.trial.record.note('test', `that is denied: ${(error as ApiError).message}`);
  }

  /** What the controller has created and should repair. */
  async children(): Promise<ApiObject[]> {
    const { record, created } = this.trial;
    const objects: ApiObject[] = [];
    for (const type of new Map(record.resources).set('pods', Pod).values()) objects.push(...(await this.list(type)));
    return objects.filter((object) => created.has(object.metadata.uid) && isKeptByOwner(object));
  }

  private async *drift(): AsyncIterable<Disturbance> {
    const { cluster, record, created } = this.trial;
    for (const type of [...record.resources.values()]) {
      for (const object of await this.list(type)) {
        if (!created.has(object.metadata.uid) || !isKeptByOwner(object) || object.kind === 'Pod') continue;
        const body = driftPatch(object);
        const remove = () => cluster.settle(disturbObject(cluster.api, 'delete-owned', type, object));
        if (body)
          yield {
            fault: 'drift',
            target: `edits ${textOf(object)}`,
            strike: () => cluster.settle(disturbObject(cluster.api, 'edit-owned', type, object)),
            edit: { deleteInstead: remove, isGeneratedIn: (replacement) => hasNewValue(object, replacement, body) },
          };
        yield { fault: 'drift', target: `deletes ${textOf(object)}`, strike: remove };
      }
    }
  }

  /** Only of objects with their first spec, because a check may depend on an object's past, and only with the garbage collector. */
  private async *recreations(): AsyncIterable<Disturbance> {
    if (!this.hasAllControllers) return;
    for (const type of this.trial.kinds) {
      const object = (await this.list(type)).find(
        ({ metadata }) => metadata.generation === 1 && !metadata.ownerReferences,
      );
      if (object) yield { fault: 'recreate', target: textOf(object), strike: () => this.recreate(type, object) };
    }
  }

  private async recreate(type: Type, object: ApiObject): Promise<void> {
    const { cluster, rest, record, test } = this.trial;
    const { namespace, name, labels, annotations } = object.metadata;
    const exists = () => cluster.settle(cluster.api.get(type, keyOf(object)));
    await cluster.settle(cluster.api.delete(type, keyOf(object)));
    if (await exists()) await rest();
    if (await exists()) await cluster.time.advance(test.patience ?? '1m');
    const finalizers = (await exists())?.metadata.finalizers;
    if (finalizers) return record.find('a finalizer is stuck', `${textOf(object)} still has ${finalizers.join(', ')}.`);
    const draft = { ...object, status: undefined, metadata: { namespace, name, labels, annotations } };
    await cluster.settle(cluster.api.create(type, draft));
  }

  private async *losses(): AsyncIterable<Disturbance> {
    const { cluster } = this.trial;
    const running = (await this.list(Pod)).filter(({ status }) => status.phase === 'Running');
    const pod = running.find(isKeptByOwner);
    const node = pod?.spec.nodeName ?? '';
    if (pod === undefined || !cluster.units.includes(`kubelet-${node}`)) return;
    yield {
      fault: 'lost-pod',
      target: textOf(pod),
      strike: () => cluster.settle(disturbObject(cluster.api, 'lost-pod', Pod, pod)),
    };
    // Nothing is evicted when all nodes are down, and nobody would replace the test's own pods.
    if (cluster.units.filter((unit) => unit.startsWith('kubelet-')).length < 2 || !running.every(isKeptByOwner)) return;
    yield { fault: 'lost-node', target: node, strike: () => loseNode(cluster, node, (by) => cluster.time.advance(by)) };
  }

  private async list<T extends ApiObject>(type: ResourceType<T>): Promise<T[]> {
    const { cluster, record } = this.trial;
    try {
      return record.finding ? [] : (await cluster.settle(cluster.api.list(type))).items;
    } catch (error) {
      // A step may have deleted the CRD.
      if (isNotFound(error)) return [];
      throw error;
    }
  }
}

/** Of the fields that `driftPatch` edits, only a ConfigMap's data can be the one copy of a generated value. */
function hasNewValue(old: ApiObject, replacement: ApiObject, patch: object): boolean {
  const dataOf = (object: object) => (object as ConfigMap).data ?? {};
  return Object.keys(dataOf(patch)).some((key) => ![undefined, dataOf(old)[key]].includes(dataOf(replacement)[key]));
}

function textOf(object: ApiObject): string {
  return `${object.kind} ${keyText(keyOf(object))}`;
}
