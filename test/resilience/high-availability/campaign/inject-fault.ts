import { setTimeout as sleep } from 'node:timers/promises';
import type { Fault } from './fault-plan.ts';
import type { HaCluster } from './ha-cluster.ts';
import { logLinesOf } from './service-logs.ts';

export interface Injection {
  readonly cluster: HaCluster;
  readonly instances: readonly string[];
  /** Resolves when the fault has lasted its time and the rest of the cluster serves clients in spite of it. */
  hold(): Promise<void>;
  writeLarge(): Promise<void>;
}

/** A starved process runs for a twentieth of the time. */
const starvedRunMs = 20;
const starvedStopMs = 380;
/** Twice the 8 MiB that storage's log allocates ahead. */
const largeWritesMax = 20;
const largeWritesToBroker = 3;
const betweenRestartsMs = 1_000;
const betweenKillsMs = 3_000;

/** Each resolves when its cause is gone. None repairs anything: a killed process is the launcher's to restart. */
export const injectors: Record<Fault['kind'], (injection: Injection) => Promise<void>> = {
  async kill({ cluster, instances }) {
    cluster.signal(instances, 'SIGKILL');
  },

  async freeze({ cluster, instances, hold }) {
    cluster.signal(instances, 'SIGSTOP');
    await hold().finally(() => cluster.signal(instances, 'SIGCONT'));
  },

  async 'disk-full'(injection) {
    const [instance = ''] = injection.instances;
    const disk = injection.cluster.diskOf(instance);
    try {
      await disk.shrinkAndFill();
      await writeUntilRefused(instance, injection);
      await injection.hold();
    } finally {
      await disk.freeAndGrow();
    }
  },

  starve: (injection) => whileStarved(injection, injection.hold),

  async 'delete-data'({ cluster, instances }) {
    // Stopped first, since the launcher restarts a killed process at once.
    cluster.signal(instances, 'SIGSTOP');
    try {
      for (const instance of instances) cluster.deleteData(instance);
    } finally {
      cluster.signal(instances, 'SIGKILL');
    }
  },

  async 'rolling-restart'({ cluster, instances }) {
    for (const [index, instance] of instances.entries()) {
      if (index > 0) await sleep(betweenRestartsMs);
      await cluster.processes.orrery('stop', instance);
      await cluster.processes.orrery('start', instance);
    }
  },

  'starve-and-kill': (injection) =>
    whileStarved(injection, async () => {
      for (const instance of injection.instances) {
        injection.cluster.signal([instance], 'SIGKILL');
        await sleep(betweenKillsMs);
      }
    }),

  async 'down-up'({ cluster }) {
    await cluster.processes.down();
    await cluster.up();
  },
};

async function writeUntilRefused(instance: string, { cluster, writeLarge }: Injection): Promise<void> {
  if (instance.startsWith('nats')) {
    for (let count = 0; count < largeWritesToBroker; count += 1) await writeLarge();
    return;
  }
  const refusals = () =>
    logLinesOf(cluster.processes.data, instance).filter(({ message }) => message.startsWith('the disk is full')).length;
  const before = refusals();
  for (let count = 0; refusals() === before; count += 1) {
    if (count === largeWritesMax) throw new Error(`${instance} did not report its full disk`);
    await writeLarge();
  }
}

/** A duty cycle of signals takes CPU from the target alone, and needs no cgroup. */
async function whileStarved({ cluster, instances }: Injection, during: () => Promise<void>): Promise<void> {
  let isOver = false;
  const cycle = async () => {
    while (!isOver) {
      cluster.signal(instances, 'SIGSTOP');
      await sleep(starvedStopMs);
      cluster.signal(instances, 'SIGCONT');
      await sleep(starvedRunMs);
    }
  };
  const work = during().finally(() => {
    isOver = true;
  });
  await Promise.all([cycle(), work]);
}
