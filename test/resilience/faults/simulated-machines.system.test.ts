import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { Deployment } from '@orrery/api/objects';
import { Subjects } from '@orrery/bus';
import { type ApiClient, BusApiClient } from '@orrery/client';
import {
  apiServerNames,
  clusterLayout,
  ensureClusterCertificates,
  InProcessLinks,
  launchInProcess,
  planCluster,
  type ServicePlan,
} from '@orrery/cluster';
import { Life, MemoryDisk, MemoryLogger, SeededRandom, VirtualTime } from '@orrery/runtime';
import type { RunningService } from '@orrery/service';
import { CALM, Machine, type Program, SimulatedNetwork } from '@orrery/sim';
import { deployment } from '../../support/deployment.fixture.ts';

const seed = 5;
const key = { namespace: 'default', name: 'hello' };

/** Each service of a cluster on a machine of its own, behind a network that delays, reorders and loses. */
describe('a cluster on simulated machines', () => {
  const subjects = new Subjects('sim');
  const links = new InProcessLinks();
  const machines = new Map<string, Machine<Program>>();
  const troubles: unknown[] = [];
  let time: VirtualTime;
  let network: SimulatedNetwork;
  let client: Life;
  let api: ApiClient;

  beforeEach(async () => {
    time = new VirtualTime();
    network = new SimulatedNetwork({ time, random: new SeededRandom(seed) });
    const certificates = await ensureClusterCertificates(new MemoryDisk(), { apiserver: apiServerNames(), nodes: {} });
    const shape = { containers: 'simulated' as const, nodes: ['node-1'], storageReplicas: 3, apiPort: 0 };
    for (const plan of planCluster(shape, clusterLayout('/orrery'), certificates).map(withoutSockets)) {
      machines.set(plan.unit, machineOf(plan));
    }
    client = new Life(time);
    const bus = network.connect('client', client, new MemoryLogger());
    api = new BusApiClient(bus, subjects, 'system:admin', { timers: time });
  });
  afterEach(() => {
    for (const machine of machines.values()) machine.kill({ power: false });
    client.end();
  });

  function machineOf(plan: ServicePlan): Machine<Program> {
    return new Machine({
      name: plan.unit,
      seed,
      time,
      network,
      program: (host, bus) => {
        let running: RunningService | undefined;
        const context = { host, bus, subjects, instance: plan.instance };
        return {
          start: async () => {
            running = await launchInProcess(plan, context, links, { processId: 0, version: 'test' });
          },
          stop: async () => running?.stop(),
        };
      },
      log: () => undefined,
      died: (machine, reason) => {
        troubles.push(reason);
        machine.kill({ power: false });
        time.after(1000, () => machine.start());
      },
    });
  }

  /** Lets time pass until the API has answered so, asking once a second. */
  async function waitFor(answersSo: () => Promise<boolean>): Promise<void> {
    let isSo = false;
    const asking = time.every(1000, () => {
      void answersSo().then(
        (answer) => {
          isSo ||= answer;
        },
        () => undefined,
      );
    });
    await time.runUntil(() => isSo, { limit: '5m' });
    asking.cancel();
  }
  const isThere = async (): Promise<boolean> => (await api.get(Deployment, key)) !== undefined;
  const isReady = async (): Promise<boolean> => (await api.get(Deployment, key))?.status.readyReplicas === 3;

  it('comes to what was asked for, though each machine loses its power once', async () => {
    network.weather = { ...CALM, lossChance: 0.01, duplicateChance: 0.01 };
    for (const machine of machines.values()) machine.start();
    await waitFor(
      async () => (await isThere()) || (await api.create(Deployment, deployment('hello', 3))) !== undefined,
    );
    await waitFor(isReady);
    for (const machine of machines.values()) {
      machine.kill({ power: true });
      await time.advance('1s');
      machine.start();
      await time.advance('4s');
    }
    await waitFor(isReady);
    expect(troubles).toEqual([]);
  });
});

/** Nothing of the simulation listens on a port. */
function withoutSockets(plan: ServicePlan): ServicePlan {
  const settings = Object.assign({}, plan.settings, { https: undefined, streaming: undefined });
  return { ...plan, settings } as ServicePlan;
}
