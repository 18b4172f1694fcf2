/**
 * Finds nodes for pods without an API server, and prints how many a second of processor time is enough for.
 *
 *   node --import ../../typescript/register.mjs schedule-pods.ts NODES PODS plain|apart
 */
import type { Node, Pod } from '@orrery/api/objects';
import { SeededRandom } from '@orrery/runtime';
import { ClusterCache } from '../../../apps/scheduler/src/cluster-cache/cluster-cache.ts';
import { PodInfo } from '../../../apps/scheduler/src/cluster-cache/node-info.ts';
import { enabled } from '../../../apps/scheduler/src/framework/profile.ts';
import { plugins } from '../../../apps/scheduler/src/scheduler/plugins.ts';
import { SchedulingAttempt } from '../../../apps/scheduler/src/scheduling-cycle/scheduling-attempt.ts';

const [nodeCount = 5_000, podCount = 5_000] = process.argv.slice(2, 4).map(Number);
const areApart = process.argv[4] === 'apart';
/** Pods of one application. */
const replicas = 500;
const zoneCount = 10;

const zone = 'topology.kubernetes.io/zone';
const hostname = 'kubernetes.io/hostname';

function nodeOf(index: number): Node {
  const name = `node-${index}`;
  const labels = { [hostname]: name, [zone]: `zone-${index % zoneCount}` };
  const allocatable = { cpu: '16', memory: '64Gi', 'ephemeral-storage': '100Gi', pods: '110' };
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name, uid: name, resourceVersion: '1', creationTimestamp: '', labels },
    spec: {},
    status: { allocatable, capacity: allocatable },
  };
}

/** Spread over zones, and not two of one application on a node. */
function placement(app: string): object {
  const labelSelector = { matchLabels: { app } };
  const apart = [{ topologyKey: hostname, labelSelector }];
  return {
    topologySpreadConstraints: [{ maxSkew: 1, topologyKey: zone, whenUnsatisfiable: 'DoNotSchedule', labelSelector }],
    affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: apart } },
  };
}

function podOf(index: number): Pod {
  const app = `app-${Math.floor(index / replicas)}`;
  const name = `${app}-${index}`;
  const resources = { requests: { cpu: '100m', memory: '128Mi' } };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name,
      namespace: 'default',
      uid: name,
      resourceVersion: '1',
      creationTimestamp: '',
      labels: { app, 'pod-template-hash': '5d9c7b8f6' },
    },
    spec: { containers: [{ name: 'main', image: 'web:1', resources }], ...(areApart && placement(app)) },
    status: {},
  };
}

const cache = new ClusterCache();
for (let index = 0; index < nodeCount; index += 1) cache.setNode(nodeOf(index));
const random = new SeededRandom(1);
const rules = enabled(plugins);
let startAt = 0;

function schedule(from: number, to: number): void {
  for (let index = from; index < to; index += 1) {
    const pod = new PodInfo(podOf(index));
    const nodes = cache.snapshot();
    const attempt = new SchedulingAttempt(pod, nodes, rules, { startAt });
    const feasible = attempt.findNodes();
    if (feasible.length === 0) throw new Error(attempt.failureMessage());
    startAt = (startAt + attempt.examined) % nodes.length;
    cache.setPod(pod, attempt.best(feasible, random).name);
  }
}

const warmUp = Math.floor(podCount / 5);
schedule(0, warmUp);
const before = process.cpuUsage();
schedule(warmUp, podCount + warmUp);
const { user, system } = process.cpuUsage(before);
process.stdout.write(`${JSON.stringify({ podsPerSecond: podCount / ((user + system) / 1e6) })}\n`);
