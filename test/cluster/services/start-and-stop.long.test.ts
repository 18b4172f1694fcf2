import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Subjects } from '@orrery/bus';
import { clusterLayout, InProcessLinks, launchInProcess, planCluster, services } from '@orrery/cluster';
import { kubeProxyService } from '@orrery/kube-proxy';
import { podNetworkService } from '@orrery/pod-network';
import { type RunningService, type ServiceContext, startService } from '@orrery/service';
import { storageService } from '@orrery/storage';
import { startCluster, type TestCluster } from '@orrery/testing';
import { ingressSettings, machineCloud } from '../../support/ingress.fixture.ts';
import { bridgeSettings, dnsSettings, packetFilter } from '../../support/obedient-machine.ts';
import { PlantedError, WatchedPlace } from './watched-place.ts';

type Start = (context: ServiceContext, signal: AbortSignal) => Promise<RunningService>;

const node = 'node-1';
const clusterCidr = '10.244.0.0/16';
const facts = { processId: 0, version: 'test' };

let cluster: TestCluster;
/** The node's runtime, which a kubelet needs. */
let runtime: RunningService;
const links = new InProcessLinks();

beforeAll(async () => {
  cluster = await startCluster({ https: true, services: ['storage', 'apiserver'] });
  runtime = await started('container-runtime', await cluster.connect('runtime'), new AbortController().signal);
});
afterAll(async () => {
  await runtime.stop();
  await cluster.close();
});

/** As `orrery up --bus memory` has the service. */
function started(service: string, place: Omit<ServiceContext, 'instance'>, signal: AbortSignal, own = links) {
  const shape = { containers: 'simulated' as const, nodes: [node], storageReplicas: 1, apiPort: 0, dashboardPort: 0 };
  const plan = planCluster(
    { ...shape, volumeProvisioner: true, logCollector: {} },
    clusterLayout('/orrery'),
    cluster.certificates,
  ).find((candidate) => candidate.service === service);
  if (!plan) throw new Error(`no ${service} is planned`);
  return launchInProcess(plan, { ...place, instance: `${plan.instance}-tried` }, own, facts, signal);
}

/** Services that find more here than in a simulated cluster, and so have more to leave open. */
const equipped: Readonly<Record<string, Start>> = {
  storage: (context, signal) =>
    startService(
      storageService,
      { member: 'storage-1', members: ['storage-1'], etcd: { listen: '127.0.0.1:0' } },
      { ...context, subjects: new Subjects('another') },
      facts,
      signal,
    ),
  'container-runtime': (context, signal) => started('container-runtime', context, signal, new InProcessLinks()),
  dns: (context, signal) => startService(services.dns, dnsSettings, context, facts, signal),
  recorder: (context, signal) => startService(services.recorder, {}, context, facts, signal),
  'ingress-controller': (context, signal) =>
    startService(services['ingress-controller'], ingressSettings, context, facts, signal),
  'cloud-controller-manager': (context, signal) =>
    startService(services['cloud-controller-manager'], machineCloud, context, facts, signal),
  'metrics-server': (context, signal) => {
    const {
      apiserver: keyPair,
      authority: { certificate },
    } = cluster.certificates;
    const config = { address: '127.0.0.1', keyPair, kubeletAuthority: certificate, frontProxyAuthority: certificate };
    return startService(services['metrics-server'], config, context, facts, signal);
  },
  'pod-network': (context, signal) =>
    startService(podNetworkService, bridgeSettings(node, clusterCidr, '10.96.0.0/12'), context, facts, signal),
  'kube-proxy': (context, signal) =>
    startService(
      kubeProxyService,
      { nodeName: node, mode: 'iptables', clusterCidr, packetFilter },
      context,
      facts,
      signal,
    ),
};

/** Ports that this process listens on. */
function listeners(): number {
  return process.getActiveResourcesInfo().filter((resource) => resource === 'TCPServerWrap').length;
}

/** Starts the service in a place of its own, and stops it where it has started. Answers what is left. */
async function live(name: string, attempt: string, onStep: (step: number, stop: () => void) => void) {
  const stopping = new AbortController();
  const listenersBefore = listeners();
  const { host, bus, subjects } = await cluster.connect(`${name}/${attempt}`);
  const place = new WatchedPlace(host, bus, (step) => onStep(step, () => stopping.abort()));
  const context = { host: place.host, bus: place.bus, subjects, instance: `${name}-tried` };
  const start = equipped[name] ?? ((...given) => started(name, ...given));
  const outcome = await cluster.settle(
    start(context, stopping.signal).then(
      async (running) => {
        await running.stop();
        return 'started';
      },
      (error: Error) => error.name,
    ),
  );
  await cluster.time.settle();
  const open = [...place.open, ...(listeners() > listenersBefore ? ['port'] : [])];
  await bus.close();
  return { steps: place.steps, open, outcome };
}

describe.each(Object.keys(services))('%s', (name) => {
  it('leaves nothing open when a step of its start fails, whichever it is', async () => {
    const left: string[] = [];
    let steps = 1;
    for (let faulty = 0; faulty <= steps; faulty += 1) {
      const life = await live(name, `fault-${faulty}`, (step) => {
        if (step === faulty) throw new PlantedError(`step ${step}`);
      });
      if (faulty === 0) expect(life.outcome).toBe('started');
      if (faulty === 0) steps = life.steps;
      left.push(...life.open.map((thing) => `${thing}, after a fault at step ${faulty} (${life.outcome})`));
    }
    expect(left).toEqual([]);
  });

  it('leaves nothing open when it is stopped while it starts, whenever that is', async () => {
    const left: string[] = [];
    let steps = 1;
    for (let last = 0; last <= steps; last += 1) {
      const life = await live(name, `stop-${last}`, (step, stop) => {
        if (step === last) stop();
      });
      if (last === 0) expect(life.outcome).toBe('started');
      if (last === 0) steps = life.steps;
      left.push(...life.open.map((thing) => `${thing}, stopped at step ${last} (${life.outcome})`));
    }
    expect(left).toEqual([]);
  });
});
