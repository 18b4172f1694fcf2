import { testReconciler } from 'orrery/testing';
import { expect, test } from 'vitest';
import { Website } from './kind.ts';
import { WebsiteReconciler } from './reconciler.ts';
import { WebsiteSettings } from './settings.ts';

const timeout = process.env.ORRERY_KEEP_CLUSTER ? 0 : 120_000;

test('the pods follow the spec, whatever goes wrong', { timeout }, async () => {
  await testReconciler(WebsiteReconciler, {
    providers: [WebsiteSettings],
    cluster: { version: '1.36', skipIdle: true },
    // Add 'lost-node' with a second node, and 'round-trip' with a second version of the kind.
    failOn: ['drift', 'recreate', 'lost-pod', 'failing-key'],
    steps: [
      {
        name: 'create',
        act: (api) => Website.client(api).create('shop', { image: 'nginx:1.29' }),
        check: async (api) => expect((await Website.client(api).get('shop'))?.status?.ready).toBe(1),
      },
      {
        name: 'scale up',
        act: (api) => Website.client(api).patch('shop', { replicas: 2 }),
        check: async (api) => expect((await Website.client(api).get('shop'))?.status?.ready).toBe(2),
      },
    ],
  });
});
