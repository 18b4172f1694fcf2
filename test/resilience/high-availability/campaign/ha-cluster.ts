import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ProcessCluster } from '../../../support/process-cluster.ts';
import { LimitedDisk } from '../../storage/limited-disk.ts';
import type { Service } from './fault-plan.ts';

/** A limit only: a tmpfs takes the memory that its files need. */
const diskBytes = 2 * 1024 ** 3;

export function instancesOf(service: Service): string[] {
  return [1, 2, 3].map((machine) => `${service}-${machine}`);
}

/** `orrery up --topology ha` with the data of each storage member and NATS server on a tmpfs of its own. */
export class HaCluster {
  readonly processes = new ProcessCluster();
  private readonly disks = new Map<string, LimitedDisk>();

  async create(): Promise<void> {
    for (const instance of [...instancesOf('storage'), ...instancesOf('nats')]) {
      this.disks.set(instance, await LimitedDisk.mount(this.folderOf(instance), diskBytes));
    }
    await this.up();
  }

  up(): Promise<void> {
    return this.processes.up('--topology', 'ha', '--controller-manager-port', '0', '--scheduler-port', '0');
  }

  async remove(): Promise<void> {
    try {
      await this.processes.down();
    } finally {
      for (const disk of this.disks.values()) await disk.unmount();
      await this.processes.remove();
    }
  }

  diskOf(instance: string): LimitedDisk {
    const disk = this.disks.get(instance);
    if (!disk) throw new Error(`${instance} has no disk`);
    return disk;
  }

  deleteData(instance: string): void {
    const folder = this.folderOf(instance);
    for (const entry of readdirSync(folder)) rmSync(join(folder, entry), { recursive: true, force: true });
  }

  /** To the processes that the instances have at this moment; one that is being restarted has none. */
  signal(instances: readonly string[], signal: NodeJS.Signals): void {
    const records = JSON.parse(readFileSync(join(this.processes.data, 'run/processes.json'), 'utf8'));
    for (const instance of instances) {
      const processId: number = records[instance]?.processId ?? 0;
      try {
        if (processId > 0) process.kill(processId, signal);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
      }
    }
  }

  async leaderOf(service: Service): Promise<string | undefined> {
    const units = await this.processes.status();
    return units.find(({ instance, leader }) => leader && instancesOf(service).includes(instance))?.instance;
  }

  private folderOf(instance: string): string {
    return join(
      this.processes.data,
      instance.startsWith('nats') ? `nats/${instance}/jetstream` : `services/${instance}`,
    );
  }
}
