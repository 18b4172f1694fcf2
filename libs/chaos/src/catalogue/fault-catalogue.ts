/** What injects faults. `chaos` includes Experiments, `cluster.chaos` and the control API. */
export const faultTools = ['chaos', 'testReconciler', 'explore', 'simulator'] as const;
export type FaultTool = (typeof faultTools)[number];

export interface CatalogueEntry {
  readonly effect: string;
  /**
   * The fault's id in each tool that has it. Seeds, saved plans, metrics and result fields depend on ids, so they never change. An id that differs from the
   * name is an alias in all tools. A new fault has its name as its id.
   */
  readonly ids: Readonly<Partial<Record<FaultTool, string>>>;
  /** How the tools differ, as Markdown for the reference page. */
  readonly note?: string;
}

const inSearches = <Id extends string>(id: Id) => ({ testReconciler: id, explore: id });

/** Every fault, by its name. docs/reference/faults.md is generated from it. */
export const faultCatalogue = {
  'api-error': {
    effect: 'API requests fail with 500',
    ids: { chaos: 'api-error', ...inSearches('error'), simulator: 'api-errors' },
    note: "`explore` fails only writes. The simulator's step may inject `api-conflict` or `api-late` instead",
  },
  'api-conflict': {
    effect: 'updates and patches fail with 409',
    ids: { chaos: 'api-conflict', ...inSearches('conflict') },
    note: "The searches change the object's `managedFields` first, so only writes with a `resourceVersion` fail",
  },
  'api-throttle': {
    effect: 'API requests fail with 429 and a Retry-After of one second',
    ids: { chaos: 'api-throttle' },
  },
  'api-late': {
    effect: 'API requests succeed late',
    ids: { chaos: 'api-late', testReconciler: 'slow' },
    note: '`chaos` delays the response, and `testReconciler` the request, by 2 s',
  },
  'lost-response': {
    effect: 'a write succeeds, and its response is lost',
    ids: { chaos: 'api-lost', testReconciler: 'lost-answer', explore: 'lost-response' },
  },

  'stale-cache': {
    effect: 'watch events arrive late',
    ids: { chaos: 'watch-lag', ...inSearches('stale-cache'), simulator: 'stale-cache' },
    note: 'One resource lags by 8 s in `testReconciler`. In `explore` it lags by 300 ms, and by up to a second more while the operator works',
  },
  'stale-list': { effect: 'lists show the state from when the fault began', ids: { chaos: 'stale-list' } },
  'stale-restart': {
    effect: 'the controller restarts with caches from before a deletion',
    ids: { explore: 'stale-restart' },
    note: 'A lagging API server without streaming lists has this effect',
  },
  'stale-owner': {
    effect: 'the controller restarts with caches of custom resources from before a deletion',
    ids: { explore: 'stale-owner' },
  },
  'watch-break': {
    effect: 'a watch fails at its next event',
    ids: { chaos: 'watch-break', simulator: 'broken-watch' },
    note: "The simulator's step may inject `watch-expire` instead",
  },
  'watch-expire': {
    effect: 'a watch expires at its next event, so its informer lists again',
    ids: { chaos: 'watch-expire' },
  },
  'missed-states': { effect: 'a step happens while the watches are broken', ids: inSearches('missed-states') },
  'repeated-events': {
    effect: 'watch events are delivered again, out of order',
    ids: { testReconciler: 'repeated-events' },
  },

  kill: {
    effect: 'a process or container gets SIGKILL, or a pod is force deleted',
    ids: { chaos: 'kill', simulator: 'crash' },
    note: "The simulator powers the process's host off",
  },
  'kill-before-write': {
    effect: 'the controller is killed before a write, and restarts',
    ids: inSearches('kill-before-write'),
  },
  'kill-after-write': {
    effect: 'the controller is killed after a write, and restarts',
    ids: inSearches('kill-after-write'),
  },
  'crash-loop': { effect: 'a process or container is killed again at each start', ids: { chaos: 'crash-loop' } },
  'crash-leader': { effect: 'the holder of a leader Lease loses power', ids: { simulator: 'crash-leader' } },
  'crash-storage': { effect: 'all storage members lose power', ids: { simulator: 'crash-storage' } },
  'crash-broker': {
    effect: 'the bus crashes, and may lose entries of the registry log',
    ids: { simulator: 'crash-broker' },
  },
  restart: { effect: 'the idle controller restarts, which must change nothing', ids: inSearches('restart') },
  'restart-leader': { effect: 'the holder of a leader Lease gets SIGTERM', ids: { simulator: 'restart-leader' } },
  downtime: { effect: 'a step happens while the controller is down', ids: inSearches('downtime') },
  freeze: { effect: 'a process is suspended', ids: { chaos: 'pause', simulator: 'freeze' } },
  'freeze-leader': {
    effect: 'the holder of a leader Lease is suspended while it sends a write',
    ids: { simulator: 'freeze-leader' },
  },
  cpu: { effect: 'a process is throttled for a share of each 100 ms', ids: { chaos: 'cpu' } },
  memory: { effect: 'a process holds more memory', ids: { chaos: 'memory' } },
  'clock-skew': {
    effect: 'the wall clock is ahead or behind; timers are unaffected',
    ids: { chaos: 'clock', simulator: 'clock-skew' },
  },

  partition: { effect: 'no message gets through', ids: { chaos: 'cut', simulator: 'partition' } },
  'partition-leader': { effect: 'the holder of a leader Lease is partitioned', ids: { simulator: 'partition-leader' } },
  'partition-node': { effect: 'a node is partitioned', ids: { simulator: 'partition-node' } },
  delay: { effect: 'messages arrive late', ids: { chaos: 'delay' } },
  lose: { effect: 'messages are lost', ids: { chaos: 'lose' } },
  repeat: { effect: 'messages and requests arrive twice', ids: { chaos: 'repeat' } },
  reorder: { effect: 'messages overtake each other, each with a random delay', ids: { chaos: 'reorder' } },
  'bad-network': { effect: 'all links lose or delay messages', ids: { simulator: 'bad-network' } },
  'dns-error': { effect: 'DNS queries of pods fail', ids: { chaos: 'dns-error' } },

  'disk-slow': { effect: 'writes and syncs take longer', ids: { chaos: 'disk-slow' } },
  'disk-full': { effect: 'writes fail with ENOSPC', ids: { chaos: 'disk-full' } },
  'disk-no-sync': { effect: 'syncs and durable writes fail with EIO', ids: { chaos: 'disk-no-sync' } },
  'disk-corrupt': {
    effect: 'a storage member or NATS server restarts with a damaged file',
    ids: { chaos: 'disk-corrupt' },
    note: 'It is rejected unless [intact other copies](../guides/chaos.md#damaged-files) exist',
  },
  'bad-disk': { effect: "a storage member's disk is slow, full or failing", ids: { simulator: 'bad-disk' } },

  'edit-owned': {
    effect: 'the image, selector or ConfigMap data of an owned object is edited',
    ids: { testReconciler: 'drift', explore: 'edit-owned' },
  },
  'delete-owned': {
    effect: 'an owned object is deleted; PVCs and Jobs are spared',
    ids: { testReconciler: 'drift', explore: 'delete-owned' },
  },
  recreate: {
    effect: 'an object is created again under its name as soon as it is gone',
    ids: inSearches('recreate'),
    note: '`testReconciler` deletes a new object itself, and needs all built-in controllers',
  },
  'delete-namespace': {
    effect: 'the namespaces of the reconciled objects are deleted, and no finalizer may stay',
    ids: { testReconciler: 'delete-namespace' },
    note: "It needs all built-in controllers, and spares the namespaces that hold the operator's own Roles",
  },
  haste: { effect: 'the next step does not wait for the controller', ids: { testReconciler: 'haste' } },
  'round-trip': {
    effect: 'each object is read and written back in every other version, which may change only its metadata',
    ids: { testReconciler: 'round-trip' },
  },
  evict: { effect: 'a pod is evicted, if its PDB allows', ids: { chaos: 'evict' } },
  'lost-pod': { effect: 'a running pod is force deleted', ids: inSearches('lost-pod') },
  'lost-node': {
    effect: 'a node is down until its pods are evicted',
    ids: inSearches('lost-node'),
    note: 'It needs two nodes',
  },
  'reboot-node': { effect: 'a node loses power', ids: { simulator: 'reboot-node' } },
  'replace-node': { effect: 'a node loses power, is deleted, and registers again', ids: { simulator: 'replace-node' } },
} as const satisfies Record<string, CatalogueEntry>;
