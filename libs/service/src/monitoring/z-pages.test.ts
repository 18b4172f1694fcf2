import { expect, it } from '@jest/globals';
import { KubernetesRelease } from '@orrery/api/objects';
import { VirtualTime } from '@orrery/runtime';
import { ZPages } from './z-pages.ts';

it("counts the uptime in the cluster's time, and gives JSON only to a client that names the page's kind", async () => {
  const time = new VirtualTime();
  const pages = new ZPages({ name: 'kubelet', release: KubernetesRelease.of(), paths: [], flags: {} }, time);
  await time.advance('2m');
  const accept = 'application/json; as=Statusz; g=config.k8s.io; v=v1beta1';
  expect(JSON.parse(pages.answer('/statusz', accept)?.text ?? '')).toMatchObject({
    metadata: { name: 'kubelet' },
    uptimeSeconds: 120,
  });
  expect([pages.answer('/flagz', accept)?.status, pages.answer('/statusz', 'application/json')?.status]).toEqual([
    406, 406,
  ]);
});
