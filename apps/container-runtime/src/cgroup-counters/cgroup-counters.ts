/** The numbers of a cgroup that CRI's stats have no field for. */
export interface CgroupCounters {
  /** CFS periods; absent without a CPU limit, as in cAdvisor. */
  readonly cfs?: { readonly periods: bigint; readonly throttledPeriods: bigint };
  readonly cacheBytes: bigint;
  readonly swapBytes: bigint;
  readonly disks: readonly DiskCounters[];
}

export interface DiskCounters {
  /** Such as `/dev/sda`. */
  readonly device: string;
  readonly reads: bigint;
  readonly writes: bigint;
  readonly readBytes: bigint;
  readonly writtenBytes: bigint;
}

/** Resolves with undefined where there is no such file. */
type ReadFile = (path: string) => Promise<string | undefined>;

/** Reads the counters of `cgroup`, a path below the hierarchies' root. What the kernel does not account for is 0. */
export async function cgroupCounters(read: ReadFile, cgroup: string, version: 1 | 2): Promise<CgroupCounters> {
  const text = async (controller: string, file: string): Promise<string> =>
    (await read(`/sys/fs/cgroup/${version === 1 ? controller : ''}/${cgroup}/${file}`.replace(/\/+/g, '/'))) ?? '';
  const cpu = await text('cpu', 'cpu.stat');
  const memory = await text('memory', 'memory.stat');
  const periods = numberAfter('nr_periods ', cpu);
  const disks =
    version === 1
      ? disksOfV1(
          await text('blkio', 'blkio.throttle.io_serviced_recursive'),
          await text('blkio', 'blkio.throttle.io_service_bytes_recursive'),
        )
      : disksOfV2(await text('io', 'io.stat'));
  return {
    ...(periods > 0n && { cfs: { periods, throttledPeriods: numberAfter('nr_throttled ', cpu) } }),
    cacheBytes: numberAfter(version === 1 ? 'total_cache ' : 'file ', memory),
    swapBytes:
      version === 1 ? numberAfter('total_swap ', memory) : numberAfter('', await text('memory', 'memory.swap.current')),
    disks: await Promise.all(disks.map(async (disk) => ({ ...disk, device: await devicePath(read, disk.device) }))),
  };
}

/** Lines such as `8:0 Read 12`. */
function disksOfV1(operations: string, bytes: string): DiskCounters[] {
  return [...new Set(operations.match(/^\d+:\d+/gm))].map((device) => ({
    device,
    reads: numberAfter(`${device} Read `, operations),
    writes: numberAfter(`${device} Write `, operations),
    readBytes: numberAfter(`${device} Read `, bytes),
    writtenBytes: numberAfter(`${device} Write `, bytes),
  }));
}

/** Lines such as `8:0 rbytes=4096 wbytes=0 rios=1 wios=0`. */
function disksOfV2(stat: string): DiskCounters[] {
  return [...stat.matchAll(/^(\d+:\d+) (.*)/gm)].map(([, device = '', fields = '']) => ({
    device,
    reads: numberAfter('rios=', fields),
    writes: numberAfter('wios=', fields),
    readBytes: numberAfter('rbytes=', fields),
    writtenBytes: numberAfter('wbytes=', fields),
  }));
}

/** `numbers` is `MAJOR:MINOR`, which also stands in for a name that sysfs does not have. */
async function devicePath(read: ReadFile, numbers: string): Promise<string> {
  const name = /^DEVNAME=(.+)/m.exec((await read(`/sys/dev/block/${numbers}/uevent`)) ?? '')?.[1];
  return name === undefined ? numbers : `/dev/${name}`;
}

function numberAfter(key: string, text: string): bigint {
  return BigInt(new RegExp(`(?:^|\\s)${key}(\\d+)`).exec(text)?.[1] ?? 0);
}
