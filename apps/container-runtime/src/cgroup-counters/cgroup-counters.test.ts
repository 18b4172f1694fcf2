import { describe, expect, it } from '@jest/globals';
import { cgroupCounters } from './cgroup-counters.ts';

const cpuStat = 'usage_usec 9\nnr_periods 40\nnr_throttled 7\nthrottled_usec 900\n';
const files: Record<string, string> = {
  '/sys/dev/block/8:0/uevent': 'MAJOR=8\nMINOR=0\nDEVNAME=sda\nDEVTYPE=disk\n',
  '/sys/fs/cgroup/cpu/pod/web/cpu.stat': cpuStat,
  '/sys/fs/cgroup/memory/pod/web/memory.stat':
    'cache 1\nswap 2\ntotal_cache 8192\ntotal_swapcached 3\ntotal_swap 4096\n',
  '/sys/fs/cgroup/blkio/pod/web/blkio.throttle.io_serviced_recursive':
    '18:0 Read 1\n18:0 Write 0\n8:0 Read 3\n8:0 Write 5\n8:0 Total 8\nTotal 9\n',
  '/sys/fs/cgroup/blkio/pod/web/blkio.throttle.io_service_bytes_recursive':
    '18:0 Read 512\n18:0 Write 0\n8:0 Read 300\n8:0 Write 500\n8:0 Total 800\nTotal 1312\n',
  '/sys/fs/cgroup/pod/web/cpu.stat': cpuStat,
  '/sys/fs/cgroup/pod/web/memory.stat': 'anon 1\ninactive_file 2\nfile 8192\nfile_mapped 3\n',
  '/sys/fs/cgroup/pod/web/memory.swap.current': '4096\n',
  '/sys/fs/cgroup/pod/web/io.stat':
    '18:0 rbytes=512 wbytes=0 rios=1 wios=0 dbytes=0 dios=0\n8:0 rbytes=300 wbytes=500 rios=3 wios=5 dbytes=0 dios=0\n',
};
const read = async (path: string) => files[path];

describe.each([1, 2] as const)('the counters of a cgroup v%i', (version) => {
  it('include throttling, page cache, swap and the I/O of each disk', async () => {
    expect(await cgroupCounters(read, '/pod/web', version)).toEqual({
      cfs: { periods: 40n, throttledPeriods: 7n },
      cacheBytes: 8192n,
      swapBytes: 4096n,
      disks: [
        { device: '18:0', reads: 1n, writes: 0n, readBytes: 512n, writtenBytes: 0n },
        { device: '/dev/sda', reads: 3n, writes: 5n, readBytes: 300n, writtenBytes: 500n },
      ],
    });
  });

  it('are empty where the kernel has no such files', async () => {
    expect(await cgroupCounters(read, '/gone', version)).toEqual({ cacheBytes: 0n, swapBytes: 0n, disks: [] });
  });
});
