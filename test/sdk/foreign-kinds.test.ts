import { join } from 'node:path';
import { runInThisContext } from 'node:vm';
import { afterAll, afterEach, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { type ApiObject, ConfigMap, Deployment, resourceType } from '@orrery/api';
import { HttpApiClient } from '@orrery/client';
import { Reconciler, type SyncContext } from '@orrery/controller';
import { SystemTimers } from '@orrery/runtime';
import { startCluster, type TestCluster, testReconciler } from '@orrery/testing';
import { Gear, GearV1beta1 } from './gear.golden.ts';
import { keyNamed } from './shop.fixture.ts';

const testdata = join(import.meta.dirname, 'testdata');
const services = ['storage', 'apiserver'] as const;

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster({ services, https: true });
  await cluster.apply(`${testdata}/gear-crd.yaml`);
});
afterAll(() => cluster.close());

describe('a kind from orrery types', () => {
  it('has the types of its schema, in each version', async () => {
    const gear = await cluster.api.create(Gear, { metadata: keyNamed('moon'), spec: { teeth: 12, 'max-load': '5%' } });
    expect(gear.metadata.namespace satisfies string).toBe('default');
    expect(gear.spec.metal satisfies 'brass' | 'steel' | undefined).toBe('brass');
    // @ts-expect-error: the compiler refuses what the server does
    await expect(cluster.api.create(Gear, { metadata: keyNamed('x'), spec: {} })).rejects.toThrow('Required');
    await cluster.informer(GearV1beta1);
    await cluster.api.patch(Gear, keyNamed('moon'), { type: 'merge', body: { spec: { teeth: 13 } } });
    const old = await cluster.waitFor(GearV1beta1, keyNamed('moon'), (current) => current?.spec.teeth === 13);
    expect(old?.apiVersion).toBe('example.org/v1beta1');
  });

  it('is reconciled in testReconciler, from manifests and without further rights', async () => {
    @Reconciler({ for: Gear })
    class GearReconciler {
      sync({ spec }: Gear, { setStatus }: SyncContext<Gear>) {
        setStatus({ turning: spec.teeth > 0 });
      }
    }
    const { trials } = await testReconciler(GearReconciler, {
      cluster: { services },
      setUp: (cluster) => cluster.apply(`${testdata}/gear-crd.yaml`),
      steps: [
        {
          name: 'apply the sample',
          act: async (_, cluster) => {
            await cluster.apply(`${testdata}/gear.yaml`);
            await cluster.waitFor(Gear, keyNamed('sun'), Boolean);
          },
          check: async (api) => expect((await api.get(Gear, keyNamed('sun')))?.status).toEqual({ turning: true }),
        },
      ],
      replay: 'kill-after-write',
    });
    expect(trials).toEqual(['calm', 'kill-after-write']);
  });
});

describe('a kind that is named by its path alone', () => {
  const AnyGear = resourceType<ApiObject & { spec: object }>('example.org', 'v1', 'gears');
  const spec = { teeth: 7 };

  it('is created and applied without "kind"', async () => {
    expect(await cluster.api.create(AnyGear, { metadata: keyNamed('mars'), spec })).toMatchObject({ kind: 'Gear' });
    const { api } = await cluster.connect('another client');
    const applied = await api.patch(
      AnyGear,
      keyNamed('venus'),
      { type: 'apply', body: { spec } },
      { fieldManager: 'a' },
    );
    expect(applied).toMatchObject({ kind: 'Gear', spec });
  });

  it('is not found where no CRD defines it', async () => {
    const creation = cluster.api.create(resourceType('example.org', 'v1', 'springs'), { metadata: keyNamed('a') });
    await expect(creation).rejects.toThrow('could not find the requested resource');
  });
});

describe('a mistake in plain JavaScript', () => {
  afterEach(() => void jest.restoreAllMocks());

  const labels = { app: 'web' };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'web' }] } };
  const misspelt = (name: string, field: string) => ({
    metadata: keyNamed(name),
    spec: { [field]: 3, selector: { matchLabels: labels }, template },
  });
  /** Jest gives this file a copy; the bundled packages use the real one. */
  const warnings = () => jest.spyOn(runInThisContext('process'), 'emitWarning').mockReturnValue(undefined).mock.calls;

  it.each([
    [
      [{ apiVersion: 'v1', kind: 'ConfigMap', metadata: keyNamed('a') }],
      'cluster.apply(object) takes the object alone',
    ],
    [['configmaps', { metadata: keyNamed('a') }], 'create takes a resource type and an object'],
    [[ConfigMap, { name: 'a' }], 'needs "metadata"'],
  ])('is explained: create(...%j)', async (given: unknown[], message) => {
    await expect(Reflect.apply(cluster.api.create, cluster.api, given)).rejects.toThrow(message);
  });

  it('gives one warning for an unknown field, and the request succeeds', async () => {
    const emitted = warnings();
    for (const name of ['a', 'b']) await cluster.api.create(Deployment, misspelt(name, 'replica'));
    expect(emitted).toEqual([
      ['POST /apis/apps/v1/namespaces/default/deployments: unknown field "spec.replica"', 'UnknownFieldWarning'],
    ]);
  });

  it('gives that warning over HTTPS too', async () => {
    const emitted = warnings();
    const { authority, admin } = cluster.certificates;
    const access = {
      server: `https://127.0.0.1:${cluster.apiPort}`,
      certificateAuthority: authority.certificate,
      clientCertificate: admin.certificate,
      clientKey: admin.key,
    };
    const api = new HttpApiClient(access, new SystemTimers());
    await api.create(Deployment, misspelt('c', 'replicsa')).finally(() => api.close());
    expect(emitted).toEqual([[expect.stringMatching(/: unknown field "spec.replicsa"$/), 'UnknownFieldWarning']]);
  });

  it('is refused with strict field validation', async () => {
    const creation = cluster.api.create(Deployment, misspelt('d', 'replica'), { fieldValidation: 'Strict' });
    await expect(creation).rejects.toThrow('unknown field "spec.replica"');
  });
});
