import { expect, it } from '@jest/globals';
import { VirtualTime, virtualHost } from '@orrery/runtime';
import {
  containerConfig,
  imageSpec,
  sandboxConfig,
} from '../../apps/container-runtime/src/cri-service/cri-messages.fixture.ts';
import { CriService } from '../../apps/container-runtime/src/cri-service/cri-service.ts';
import { createDriver } from '../../apps/container-runtime/src/drivers.ts';
import { ImageCollector } from '../../apps/kubelet/src/images/image-collector.ts';

/** Simulated images take 4 of its 100 MiB each. */
const disk = (percent: number) => ({ capacityBytes: 100 << 20, availableBytes: (100 - percent) << 20 });

it('removes as many unused images as the disk needs, the oldest first, and no young one', async () => {
  const time = new VirtualTime();
  const host = virtualHost({ seed: 1, time });
  const cri = new CriService(
    host,
    await createDriver({ kind: 'simulated', podCidr: '10.244.0.0/24' }, host, 'node-1'),
    undefined,
  );
  const collector = new ImageCollector(
    cri,
    host.clock,
    { highPercent: 85, lowPercent: 80, ageMin: 120_000, unusedMax: 3_600_000 },
    async () => {},
  );
  const left = async () =>
    (await cri.listImages({ filter: undefined })).images.map(({ repoTags }) => repoTags[0]?.split(':')[1]);
  for (const tag of ['used', 'a', 'b', 'c', 'young']) {
    await time.advance('5m');
    await cri.pullImage({ image: imageSpec(`web:${tag}`), auth: undefined, sandboxConfig: undefined });
    await collector.collect(disk(84));
  }
  const { podSandboxId } = await cri.runPodSandbox({ config: sandboxConfig(), runtimeHandler: '' });
  await cri.createContainer({
    podSandboxId,
    config: containerConfig({ image: imageSpec('web:used') }),
    sandboxConfig: undefined,
  });
  await collector.collect(disk(86));
  expect(await left()).toEqual(['used', 'c', 'young']);
  await collector.removeUnused();
  expect(await left()).toEqual(['used', 'young']);
  await time.advance('2h');
  await collector.collect(disk(10));
  expect(await left()).toEqual(['used']);
});
