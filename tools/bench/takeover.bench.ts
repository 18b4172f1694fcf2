import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Lease, Node, Pod, ReplicaSet, ServiceAccount } from '@orrery/api/objects';
import { type ClusterAccess, HttpApiClient } from '@orrery/client';
import { SystemTimers } from '@orrery/runtime';
import { OrreryCluster } from './cluster/orrery-cluster.ts';
import { type Benchmark, ratioFigure } from './report/figure.ts';
import { median } from './report/statistics.ts';
import { missingPrograms } from './upstream/upstream-cluster.ts';
import { UpstreamControlPlane, until } from './upstream/upstream-control-plane.ts';

const services = ['scheduler', 'controller-manager'] as const;
type Service = (typeof services)[number];

/** By then the standbys have started. */
const restMs = 5_000;
/** Both sides renew at least this often. The rounds' freezes are spread over it. */
const renewalMs = 2_000;
const namespace = 'default';
const podSpec = { containers: [{ name: 'main', image: 'app' }] };

export const takeover: Benchmark = {
  name: 'takeover',
  about:
    "from the freeze of a leading scheduler or controller manager until a standby has done new work, beside upstream's",
  async run({ folder, pairs, progress }) {
    const missing = missingPrograms().filter((program) => program !== 'kwok');
    const [ours, theirs]: [number[][], number[][]] = [[], []];
    for (let round = 0; round < pairs; round++) {
      const waitMs = restMs + (renewalMs * round) / pairs;
      ours.push(await onOrrery(join(folder, `orrery-${round}`), waitMs));
      if (missing.length === 0) theirs.push(await onUpstream(join(folder, `upstream-${round}`), waitMs));
      const said = (seconds: number[] = []) => seconds.map((one) => one.toFixed(1)).join(' and ');
      progress(`round ${round + 1}: Orrery ${said(ours.at(-1))} s, upstream ${said(theirs.at(-1))} s`);
    }
    return services.flatMap((service, at) => {
      const name = `takeover from a frozen ${service}`;
      const medianOf = (rounds: number[][]) => (rounds[0] ? median(rounds.flatMap((one) => one[at] ?? [])) : undefined);
      const own = { name, value: medianOf(ours), unit: 's' };
      const note = missing.length > 0 && { note: `needs ${missing.join(', ')}` };
      const other = { name: `${name}: upstream`, value: medianOf(theirs), unit: 's', ...note };
      return [own, other, ratioFigure(`${name}: Orrery / upstream`, own, other)];
    });
  },
};

async function onOrrery(folder: string, waitMs: number): Promise<number[]> {
  await using cluster = await OrreryCluster.up(folder, ['--topology=ha', '--containers=simulated']);
  using client = connect(cluster.access);
  const leaders = (await holders(client.api)).map((holder) => cluster.processId(holder));
  return await secondsAfterFreeze(client.api, leaders, waitMs);
}

/** A process does not show its identity, so the leaders start before the standbys. */
async function onUpstream(folder: string, waitMs: number): Promise<number[]> {
  await using plane = await UpstreamControlPlane.start(folder, {
    'disable-admission-plugins': 'TaintNodesByCondition',
  });
  using client = connect(plane.access);
  const { api } = client;
  // The node has no kubelet.
  const flags = { controllers: '*,-nodelifecycle' };
  await plane.startControllers(flags);
  await holders(api);
  const leaders = services.flatMap((service) => plane.processes[`kube-${service}`] ?? []);
  await api.create(Node, { metadata: { name: 'node-1' }, status: { capacity: { pods: '110' } } });
  await plane.startControllers(flags);
  return await secondsAfterFreeze(api, leaders, waitMs);
}

function connect(access: ClusterAccess) {
  const api = new HttpApiClient(access, new SystemTimers());
  return { api, [Symbol.dispose]: () => api.close() };
}

/** Waits until both services work. */
async function holders(api: HttpApiClient): Promise<string[]> {
  const holderOf = async (service: Service) =>
    (await api.get(Lease, { namespace: 'kube-system', name: `kube-${service}` }))?.spec.holderIdentity ?? '';
  const all = () => Promise.all(services.map(holderOf));
  const hasAccount = async () => (await api.get(ServiceAccount, { namespace, name: 'default' })) !== undefined;
  await until(async () => (await all()).every(Boolean) && (await hasAccount()), 'a leader');
  return all();
}

/** Until a new pod is bound, and until a new ReplicaSet has its pod. */
async function secondsAfterFreeze(api: HttpApiClient, leaders: readonly number[], waitMs: number): Promise<number[]> {
  await sleep(waitMs);
  const frozenAt = performance.now();
  const secondsUntil = async (isDone: () => Promise<boolean>) => {
    await until(isDone, 'a standby');
    return (performance.now() - frozenAt) / 1000;
  };
  try {
    for (const leader of leaders) process.kill(leader, 'SIGSTOP');
    const [key, labels] = [{ namespace, name: 'new' }, { app: 'new' }];
    await api.create(Pod, { metadata: key, spec: podSpec });
    const template = { metadata: { labels }, spec: podSpec };
    await api.create(ReplicaSet, { metadata: key, spec: { selector: { matchLabels: labels }, template } });
    return await Promise.all([
      secondsUntil(async () => Boolean((await api.get(Pod, key))?.spec.nodeName)),
      secondsUntil(async () => (await api.list(Pod, { namespace, labelSelector: 'app=new' })).items.length > 0),
    ]);
  } finally {
    for (const leader of leaders) process.kill(leader, 'SIGCONT');
  }
}
