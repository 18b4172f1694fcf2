import { testReconciler } from 'orrery/testing';
import { expect, test } from 'vitest';
import { Website } from './kind.ts';
import { WebsiteReconciler } from './reconciler.ts';
import { WebsiteSettings } from './settings.ts';

const timeout = process.env.ORRERY_KEEP_CLUSTER ? 0 : 120_000;

test('the pods follow the spec, whatever goes wrong', { timeout }, async () => {
  await testReconciler(WebsiteReconciler, {
    providers: [WebsiteSettings],
    cluster: { version: '1.38', skipIdle: true },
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
