import { statfs } from 'node:fs/promises';
import type { Cri } from '@orrery/cri';
import type { Host, Milliseconds, Timer } from '@orrery/runtime';
import type { Part } from '@orrery/service';
import type { ImageCollector } from '../images/image-collector.ts';
import { LogRotation } from '../logs/log-rotation.driver.ts';
import type { UpkeepPolicy } from './upkeep-policy.ts';

const imageInterval: Milliseconds = 300_000;

/** The rotation of logs and the collection of images, each at its interval. */
export function diskRounds(cri: Cri, collector: ImageCollector, policy: UpkeepPolicy, host: Host): Part[] {
  const rotation = new LogRotation(cri, policy.logs, host);
  const collect = async () => {
    const [images] = (await cri.imageFsInfo({})).imageFilesystems;
    const { blocks, bavail, bsize } = await statfs(images?.fsId?.mountpoint ?? '');
    await collector.collect({ capacityBytes: blocks * bsize, availableBytes: bavail * bsize });
  };
  return [
    repeated('logs', policy.logInterval, () => rotation.rotateAll(), host),
    repeated('images', imageInterval, collect, host),
  ];
}

/** A round is left out while the one before it runs. */
function repeated(subject: string, interval: Milliseconds, round: () => Promise<void>, { timers, logger }: Host): Part {
  let timer: Timer | undefined;
  let _running: Promise<void> | undefined;
  const run = async () => {
    await round().catch((error: unknown) => logger.warn('upkeep of the disk failed', { subject, error }));
    _running = undefined;
  };
  return {
    start() {
      timer = timers.every(
        interval,
        () => {
          _running ??= run();
        },
        { period: interval },
      );
    },
    stop: () => timer?.cancel(),
  };
}
