import { ChaosError } from '../description/chaos-error.ts';
import type { ExperimentSpec, Manifest, NamedExperiment } from '../description/experiment.ts';
import type { Probe } from '../description/probe.ts';

const podLabels = 'app=web';
const rollout: Probe = { kind: 'rollout', deployment: 'web' };
const budget = (minAvailable: number): Probe => ({ kind: 'budget', podLabels, minAvailable });

/** A Deployment of the example image, which every cluster of `orrery up` has. It leaves a lost node after 10 s instead of five minutes. */
export function web(replicas: number, release = 1): Manifest {
  const labels = { app: 'web' };
  const container = { name: 'web', image: 'orrery.local/hello:1', env: [{ name: 'RELEASE', value: `${release}` }] };
  const leavesSoon = {
    key: 'node.kubernetes.io/unreachable',
    operator: 'Exists',
    effect: 'NoExecute',
    tolerationSeconds: 10,
  };
  const spec = { terminationGracePeriodSeconds: 1, tolerations: [leavesSoon], containers: [container] };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'web' },
    spec: { replicas, selector: { matchLabels: { ...labels } }, template: { metadata: { labels }, spec } },
  };
}

/** By name. Each question ends with what the cluster needs, where one node and one of each service will not do. */
export function readyExperiments(): Readonly<Record<string, ExperimentSpec>> {
  return {
    'scheduler-gone': {
      question: 'The scheduler is gone for a minute: do running pods stay, and do new ones start afterwards?',
      lesson:
        'Running pods do not need the scheduler. New ones stay Pending; nothing is queued for it, because on its return it finds them in the API.',
      setup: [web(2)],
      faults: [{ kind: 'cut', service: 'scheduler', duration: '1m' }],
      changes: [{ after: '5s', apply: web(4) }],
      probes: [budget(2), rollout],
      interval: '2s',
      recovery: '1m',
    },
    'split-storage': {
      question:
        'Each storage member in turn is cut off from the others: do writes go on, and is none lost? Needs three members.',
      lesson:
        'The two members that still see each other are a majority, and elect a leader if they have to. The third acknowledges nothing, so a request that reaches it waits for seconds before it is sent to another.',
      faults: [1, 2, 3].map((member) => ({
        kind: 'cut',
        instance: `storage-${member}`,
        peer: 'storage',
        after: `${(member - 1) * 20}s`,
        duration: '15s',
      })),
      probes: [{ kind: 'writes', tolerate: '10s' }],
      interval: '500ms',
      recovery: '30s',
    },
    'power-cut': {
      question: 'All storage members are killed at once: is every acknowledged write still there? Needs processes.',
      lesson:
        'Storage acknowledges a write only when a majority has synced it to disk, and replays its log at each start.',
      faults: [{ kind: 'kill', service: 'storage', after: '2s' }],
      probes: [{ kind: 'writes' }],
      interval: '250ms',
      recovery: '1m',
    },
    'damaged-storage': {
      question:
        'A file of a storage member is damaged: is every acknowledged write still there, and is the member repaired? Needs three members.',
      lesson:
        'A member that finds damage sets its files aside, and neither votes nor serves until it has copied the data from the others. It is healthy only after that.',
      faults: [{ kind: 'disk-corrupt', service: 'storage', count: 1, after: '2s' }],
      probes: [{ kind: 'writes' }, { kind: 'services' }],
      interval: '250ms',
      recovery: '1m',
    },
    'damaged-nats': {
      question:
        'A message file of a NATS server is damaged: is every stored event still there, and is the server repaired? Needs three servers.',
      lesson:
        'By itself, nats-server passes over a message that it cannot read. The launcher finds the damage, and replaces the copy with those of the other servers. The server is healthy only after that.',
      faults: [{ kind: 'disk-corrupt', service: 'nats', count: 1, after: '2s' }],
      probes: [{ kind: 'writes' }, { kind: 'services' }],
      recovery: '2m',
    },
    'lagging-kubelet': {
      question:
        'Kubelets hear of each change ten seconds late: does a rolling update end, and keep its pods available?',
      lesson:
        'The rollout is slow, not unsafe: an old pod goes only when a new one is reported ready. Nodes stay Ready, because heartbeats need no watch.',
      setup: [web(3)],
      faults: [{ kind: 'watch-lag', service: 'kubelet', delay: '10s', duration: '40s' }],
      changes: [{ after: '1s', apply: web(3, 2) }],
      probes: [budget(3), rollout, { kind: 'nodes', tolerate: '0s' }],
      interval: '2s',
      recovery: '1m',
    },
    'api-errors': {
      question:
        'The API server fails 30 % of the requests of other services: does a rolling update end, and keep its pods available?',
      lesson:
        'Controllers put a failed key back into their queue with a back-off, and work out the next step from what they observe. Errors cost time, not correctness.',
      setup: [web(3)],
      faults: [{ kind: 'api-error', service: 'apiserver', rate: 0.3, duration: '30s' }],
      changes: [{ after: '1s', apply: web(3, 2) }],
      probes: [budget(3), rollout, { kind: 'writes' }],
      interval: '2s',
      recovery: '1m',
    },
    'deposed-leader': {
      question:
        'The leading scheduler cannot renew its Lease, but can still bind pods: does only one scheduler act? Needs two schedulers.',
      lesson:
        'The standby takes the Lease within three seconds. The old leader does not know that yet, but storage rejects its writes, because they carry an earlier term.',
      setup: [web(1)],
      faults: [{ kind: 'api-error', service: 'scheduler', leader: true, resource: 'leases', duration: '50s' }],
      changes: [{ after: '30s', apply: web(3) }],
      probes: [
        { kind: 'leader', service: 'scheduler' },
        { ...rollout, tolerate: '15s' },
      ],
      recovery: '30s',
    },
    'lost-node': {
      question: 'A node is cut off for three minutes: do its pods move to the others? Needs three nodes.',
      lesson:
        'Nothing happens during the grace period for heartbeats. Then the node is tainted, its pods are evicted when their toleration ends, and their ReplicaSet replaces them.',
      setup: [web(3)],
      faults: [{ kind: 'cut', nodeLabels: 'kubernetes.io/hostname', count: 1, duration: '3m' }],
      probes: [budget(2), { ...budget(3), tolerate: '90s' }, rollout, { kind: 'nodes' }],
      interval: '5s',
      recovery: '1m',
    },
  };
}

/** Throws `ChaosError`. */
export function readyExperiment(name: string): NamedExperiment {
  const all = readyExperiments();
  const spec = Object.hasOwn(all, name) ? all[name] : undefined;
  if (spec) return { metadata: { name }, spec };
  throw new ChaosError(`there is no ready experiment "${name}"; there are ${Object.keys(all).join(', ')}`);
}
