import { readdir, statfs } from 'node:fs/promises';
import { arch, availableParallelism, platform, release, totalmem, uptime } from 'node:os';
import { Quantity } from '@orrery/api/objects';
import { interfaceCounters, isInUserNamespace, rootlessHost } from '@orrery/runtime';
import { HostCgroups } from '../cgroups/host-cgroups.driver.ts';
import { folderUse, hostSupplies } from '../eviction/host-supplies.driver.ts';
import type { Supplies } from '../eviction/pod-consumption.ts';
import { hostTopology } from '../hardware/host-topology.driver.ts';
import { HostDaemons } from './host-daemons.driver.ts';
import { nanosecondsPerTick, textOf } from './host-files.driver.ts';
import type { Machine, MachineFacts, MachineUsage } from './machine.ts';

const goArchitectures: Readonly<Record<string, string>> = { x64: 'amd64', ia32: '386' };

/** The machine that this process runs on. */
export class HostMachine implements Machine {
  readonly folderUse = folderUse;
  readonly topology = hostTopology;
  readonly daemons: HostDaemons;

  /** `folder`: on the disk whose size is the node's ephemeral storage. */
  constructor(
    private readonly folder: string,
    criSocket?: string,
  ) {
    this.daemons = new HostDaemons(criSocket);
  }

  async facts(): Promise<MachineFacts> {
    const machineId = (await textOf('/etc/machine-id')).trim();
    return {
      cpus: availableParallelism(),
      memoryBytes: totalmem(),
      ephemeralStorageBytes: await this.storageBytes(),
      hugePages: await hugePages(),
      operatingSystem: platform(),
      architecture: goArchitectures[arch()] ?? arch(),
      kernelVersion: release(),
      isInUserNamespace: isInUserNamespace(),
      osImage: /^PRETTY_NAME="?([^"\n]*)/m.exec(await textOf('/etc/os-release'))?.[1] ?? platform(),
      machineId,
      systemUuid: (await textOf('/sys/class/dmi/id/product_uuid')).trim() || machineId,
      bootId: (await textOf('/proc/sys/kernel/random/boot_id')).trim(),
      resolvConf: await resolvConfForPods(),
      hosts: await textOf('/etc/hosts'),
    };
  }

  supplies(imageFolder: string | undefined): Promise<Supplies> {
    return hostSupplies(this.folder, imageFolder);
  }

  async cgroups(): Promise<HostCgroups | undefined> {
    return rootlessHost()?.hasCgroups === false ? undefined : HostCgroups.open();
  }

  async usage(): Promise<MachineUsage> {
    const [stat, memory, paging, network] = await Promise.all(
      ['stat', 'meminfo', 'vmstat', 'net/dev'].map((name) => textOf(`/proc/${name}`)),
    );
    const kibibytes = (name: string) =>
      Number(new RegExp(`^${name}: +(\\d+)`, 'm').exec(memory ?? '')?.[1] ?? 0) * 1024;
    const count = (name: string) => Number(new RegExp(`^${name} (\\d+)`, 'm').exec(paging ?? '')?.[1] ?? 0);
    const [user = 0, nice = 0, system = 0, , , irq = 0, softIrq = 0, steal = 0] = (
      /^cpu +(.+)$/m.exec(stat ?? '')?.[1] ?? ''
    )
      .split(' ')
      .map(Number);
    const memoryUsageBytes = kibibytes('MemTotal') - kibibytes('MemFree');
    const memoryWorkingSetBytes = memoryUsageBytes - kibibytes('Inactive\\(file\\)');
    return {
      upFor: uptime() * 1000,
      cpuNanoseconds: (user + nice + system + irq + softIrq + steal) * nanosecondsPerTick,
      memoryUsageBytes,
      memoryWorkingSetBytes,
      memoryRssBytes: kibibytes('AnonPages'),
      memoryAvailableBytes: kibibytes('MemTotal') - memoryWorkingSetBytes,
      pageFaults: count('pgfault'),
      majorPageFaults: count('pgmajfault'),
      interfaces: interfaceCounters(network ?? ''),
    };
  }

  private async storageBytes(): Promise<number> {
    const found = await statfs(this.folder).catch(() => statfs('/'));
    return found.blocks * found.bsize;
  }
}

async function hugePages(): Promise<Record<string, string>> {
  const folder = '/sys/kernel/mm/hugepages';
  const amounts: Record<string, string> = {};
  for (const name of await readdir(folder).catch(() => [])) {
    const pageBytes = Number(/\d+/.exec(name)?.[0]) * 1024;
    const pages = Number(await textOf(`${folder}/${name}/nr_hugepages`));
    amounts[`hugepages-${Quantity.of(pageBytes, 'binarySI')}`] = `${Quantity.of(pages * pageBytes, 'binarySI')}`;
  }
  return amounts;
}

/** systemd-resolved listens on the machine's loopback, which pods do not reach: they get the servers that it asks itself. */
async function resolvConfForPods(): Promise<string> {
  const own = await textOf('/etc/resolv.conf');
  return (/^nameserver\s+127\.0\.0\.53\b/m.test(own) && (await textOf('/run/systemd/resolve/resolv.conf'))) || own;
}
