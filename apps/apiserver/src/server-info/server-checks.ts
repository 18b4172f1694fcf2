import { errorMessage, type Timers } from '@orrery/runtime';
import type { NamedCheck, Part } from '@orrery/service';
import type { Encryption } from '../encryption/encryption.ts';
import type { KeyValueStore } from '../storage/key-value-store.ts';

/** How long storage may take to answer before it counts as gone: upstream's. */
const storageTimeoutMs = 2_000;

export interface ServerPhase {
  /** The parts whose start has completed. */
  readonly started: Set<Part>;
  stopping: boolean;
}

/** The parts of the server that the checks look at. */
export interface CheckedParts {
  readonly phase: ServerPhase;
  readonly cache: {
    readonly filled: boolean;
    readonly problem: string | undefined;
    waitUntilFresh(): Promise<boolean>;
    sharedCurrentRevision(): Promise<number>;
  };
  readonly rbac: Part;
  readonly nodeReferences: Part;
  readonly webhooks: Part;
  readonly flowController: Part;
  readonly bootstrap: Part;
  readonly roles: Part;
  readonly keeper: { readonly ready: boolean };
  readonly addressRepair: Part;
  /** `undefined` where CRDs are not served. */
  readonly definitions: Part | undefined;
  readonly aggregation: Part & { readonly hasRegisteredBuiltIns: boolean };
}

export interface ServerCheckOptions {
  readonly store: KeyValueStore;
  readonly encryption: Encryption | undefined;
  /** Called only by the checks: the parts are made after them. */
  readonly parts: () => CheckedParts;
  readonly timers: Timers;
}

type IsDone = (parts: CheckedParts, hasStarted: (part: Part | undefined) => boolean) => boolean;

/** Upstream's steps of a start, each with what does that job here. One cache stands for all of upstream's informers. */
const startSteps: Readonly<Record<string, IsDone>> = {
  'poststarthook/start-apiserver-admission-initializer': ({ cache, webhooks }, has) => cache.filled && has(webhooks),
  'poststarthook/generic-apiserver-start-informers': ({ rbac, nodeReferences }, has) =>
    has(rbac) && has(nodeReferences),
  'poststarthook/priority-and-fairness-config-consumer': ({ flowController }, has) => has(flowController),
  'poststarthook/priority-and-fairness-filter': ({ flowController }, has) => has(flowController),
  'poststarthook/storage-readiness': ({ cache }) => cache.filled,
  'poststarthook/start-apiextensions-informers': ({ cache }) => cache.filled,
  'poststarthook/start-apiextensions-controllers': ({ definitions }, has) => has(definitions),
  'poststarthook/crd-informer-synced': ({ cache }) => cache.filled,
  'poststarthook/start-system-namespaces-controller': ({ bootstrap }, has) => has(bootstrap),
  'poststarthook/start-cluster-authentication-info-controller': ({ bootstrap }, has) => has(bootstrap),
  'poststarthook/start-service-ip-repair-controllers': ({ addressRepair }, has) => has(addressRepair),
  'poststarthook/rbac/bootstrap-roles': ({ roles }, has) => has(roles),
  'poststarthook/scheduling/bootstrap-system-priority-classes': ({ bootstrap }, has) => has(bootstrap),
  'poststarthook/priority-and-fairness-config-producer': ({ keeper }) => keeper.ready,
  'poststarthook/bootstrap-controller': ({ bootstrap }, has) => has(bootstrap),
  'poststarthook/start-kube-aggregator-informers': ({ cache }) => cache.filled,
  'poststarthook/apiservice-status-local-available-controller': ({ aggregation }, has) => has(aggregation),
  'poststarthook/apiservice-status-remote-available-controller': ({ aggregation }, has) => has(aggregation),
  'poststarthook/apiservice-registration-controller': ({ aggregation }, has) => has(aggregation),
  'poststarthook/apiservice-discovery-controller': ({ aggregation }, has) => has(aggregation),
  'poststarthook/kube-apiserver-autoregistration': ({ aggregation }, has) => has(aggregation),
  'autoregister-completion': ({ aggregation }) => aggregation.hasRegisteredBuiltIns,
  'poststarthook/apiservice-openapi-controller': ({ aggregation }, has) => has(aggregation),
  'poststarthook/apiservice-openapiv3-controller': ({ aggregation }, has) => has(aggregation),
};

/** What the server's health consists of, under upstream's names. */
export function serverChecks({ store, encryption, parts, timers }: ServerCheckOptions): NamedCheck[] {
  // Both checks of one probe then cost one read of storage's quorum.
  const revision = () => (parts().cache.filled ? parts().cache.sharedCurrentRevision() : store.currentRevision());
  const storage = () => storageProblem(revision(), timers);
  // The way that reads take, so that the server is not ready while they would hang.
  const reads = () => (parts().cache.filled ? storageProblem(parts().cache.waitUntilFresh(), timers) : storage());
  const hasStarted = (part: Part | undefined): boolean => part === undefined || parts().phase.started.has(part);
  return [
    { name: 'log', readinessOnly: false, problem: () => undefined },
    { name: 'etcd', readinessOnly: false, problem: storage },
    { name: 'etcd-readiness', readinessOnly: true, problem: reads },
    ...(encryption ? [{ name: 'kms-providers', readinessOnly: true, problem: () => encryption.problem() }] : []),
    { name: 'informer-sync', readinessOnly: true, problem: () => parts().cache.problem },
    ...Object.entries(startSteps).map(([name, isDone]) => ({
      name,
      readinessOnly: false,
      problem: () => (isDone(parts(), hasStarted) ? undefined : 'not finished'),
    })),
    {
      name: 'shutdown',
      readinessOnly: true,
      problem: () => (parts().phase.stopping ? 'process is shutting down' : undefined),
    },
  ];
}

/** `request` is one that only storage's leader can serve. */
function storageProblem(request: Promise<unknown>, timers: Timers): Promise<string | undefined> {
  return new Promise((resolve) => {
    const timer = timers.after(storageTimeoutMs, () =>
      resolve('error getting data from etcd: context deadline exceeded'),
    );
    const done = (problem: string | undefined): void => {
      timer.cancel();
      resolve(problem);
    };
    request.then(
      () => done(undefined),
      (error: unknown) => done(`error getting data from etcd: ${errorMessage(error)}`),
    );
  });
}
