/** @needs nats-server, kubectl */
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { ConfigMap, isAlreadyExists } from '@orrery/api/objects';
import { SystemTimers } from '@orrery/runtime';
import { eventually } from '../../support/eventually.ts';
import { ProcessCluster } from '../../support/process-cluster.ts';
import { lossesOf, noLosses } from '../../support/writers.ts';

const cluster = new ProcessCluster();
const timers = new SystemTimers();

beforeAll(() => cluster.up('--topology', 'ha', '--controller-manager-port', '0', '--scheduler-port', '0'), 120_000);
afterAll(() => cluster.remove(), 60_000);

/** Creates a ConfigMap, trying again after a second as client-go does. Answers the errors on the way. */
async function create(name: string): Promise<string[]> {
  const errors: string[] = [];
  while (errors.length < 5) {
    try {
      await cluster.api.create(ConfigMap, { metadata: { namespace: 'default', name }, data: { name } });
      return errors;
    } catch (error) {
      // The attempt before was carried out, and its answer lost.
      if (errors.length > 0 && isAlreadyExists(error)) return errors;
      errors.push(String(error));
    }
    await timers.sleep(1_000);
  }
  return errors;
}

/** Four clients write while `during` runs; its `more` waits for twenty writes. Answers the errors of each write by the object's name. */
async function writing(mark: string, during: (more: () => Promise<void>) => Promise<void>) {
  const writes = new Map<string, string[]>();
  let isOver = false;
  const clients = [1, 2, 3, 4].map(async (client) => {
    for (let count = 0; !isOver; count += 1) {
      const name = `${mark}-${client}-${count}`;
      writes.set(name, await create(name));
      await timers.sleep(50);
    }
  });
  try {
    await during(async () => {
      const wanted = writes.size + 20;
      await eventually('more is written', async () => writes.size >= wanted);
    });
  } finally {
    isOver = true;
    await Promise.all(clients);
  }
  return writes;
}

async function processesOf(machine: number): Promise<number[]> {
  const carried = new RegExp(`^(nats|storage|apiserver|controller-manager|scheduler)-${machine}$`);
  return (await cluster.status()).filter(({ instance }) => carried.test(instance)).map(({ processId }) => processId);
}

describe('orrery up --topology ha', () => {
  it('runs three NATS servers, storage members and API servers, and two of each controller', async () => {
    const instances = (await cluster.status()).map(({ instance }) => instance).join(' ');
    expect(instances).toContain(
      'load-balancer nats-1 nats-2 nats-3 storage-1 storage-2 storage-3 apiserver-1 apiserver-2 apiserver-3 ' +
        'controller-manager-1 controller-manager-2 scheduler-1 scheduler-2',
    );
  });

  it.each([1, 2, 3])(
    'goes on when machine %i dies, and a client tries at most once more',
    async (machine) => {
      const writes = await writing(`killed-${machine}`, async (more) => {
        await more();
        await cluster.orrery('kill', `machine-${machine}`);
        await more();
        await cluster.runsNewDeployment(`without-${machine}`);
        expect(new Set(await processesOf(machine))).toEqual(new Set([0]));
        await cluster.orrery('start', `machine-${machine}`);
        await more();
      });
      expect([...writes].filter(([, errors]) => errors.length > 1)).toEqual([]);
      await cluster.allHealthy();
      expect(await lossesOf(cluster.api, [...writes.keys()])).toEqual(noLosses);
    },
    150_000,
  );

  // How often a client tries depends on the release of NATS here: see docs/high-availability.md.
  it('goes on writing when a machine falls silent without closing a connection', async () => {
    const processes = await processesOf(1);
    // A signal to process 0 would reach the test itself.
    expect(processes.filter((id) => id > 0)).toHaveLength(5);
    const writes = await writing('silent', async (more) => {
      await more();
      try {
        for (const id of processes) process.kill(id, 'SIGSTOP');
        await more();
      } finally {
        for (const id of processes) process.kill(id, 'SIGCONT');
      }
      await more();
    });
    await cluster.allHealthy();
    expect(await lossesOf(cluster.api, [...writes.keys()])).toEqual(noLosses);
  }, 150_000);

  it('is upgraded under load, and loses no write', async () => {
    const before = await processesOf(2);
    const written = await cluster.whileWriting('upgraded', async (writers) => {
      await cluster.moreWritten(writers, 20);
      await cluster.orrery('upgrade');
      await cluster.moreWritten(writers, 20);
    });
    expect((await processesOf(2)).filter((id) => id === 0 || before.includes(id))).toEqual([]);
    await cluster.runsNewDeployment('after-upgrade');
    expect(await lossesOf(cluster.api, written)).toEqual(noLosses);
  }, 180_000);
});
