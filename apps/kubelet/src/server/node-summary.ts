import { formatTime } from '@orrery/runtime';
import { ConsumptionMeter } from '../eviction/consumption-meter.ts';
import type { NodeContext } from '../pod-workers/node-context.ts';
import type { NodeStats } from '../stats/node-stats.ts';
import { statsSummary } from '../stats/stats-summary.ts';

/** `/stats/summary`, with disks and processes as eviction counts them. */
export async function nodeSummary(context: NodeContext, stats: NodeStats): Promise<object> {
  const { machine } = stats.source;
  const usage = await stats.usage();
  const meter = new ConsumptionMeter(context, machine, async () => usage);
  const [system, supplies, pods, { imageFilesystems }] = await Promise.all([
    stats.systemContainers(usage),
    meter.supplies(),
    meter.consumption(
      usage.pods.map(({ pod }) => pod),
      true,
    ),
    context.cri.imageFsInfo({}),
  ]);
  const time = formatTime(usage.at);
  const disk = (name: 'nodefs' | 'imagefs', usedBytes?: number) => {
    const { available = 0, capacity = 0 } = supplies[`${name}.available`] ?? {};
    const inodes = supplies[`${name}.inodesFree`];
    return {
      time,
      availableBytes: available,
      capacityBytes: capacity,
      usedBytes: usedBytes ?? capacity - available,
      inodes: inodes?.capacity,
      inodesFree: inodes?.available,
    };
  };
  const pids = supplies['pid.available'];
  return statsSummary(usage, system, {
    node: {
      fs: disk('nodefs'),
      runtime: { imageFs: disk('imagefs', Number(imageFilesystems[0]?.usedBytes?.value ?? 0n)) },
      rlimit: pids && { time, maxpid: pids.capacity, curproc: pids.capacity - pids.available },
    },
    pods: new Map(
      pods.map(({ pod: { metadata }, total }) => [
        metadata.uid,
        {
          volume: context.volumes.stats(metadata.uid),
          'ephemeral-storage': disk('nodefs', total['ephemeral-storage']),
        },
      ]),
    ),
  });
}
