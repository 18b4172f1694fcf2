import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it, jest } from '@jest/globals';
import {
  ClusterTrustBundle,
  ConfigMap,
  Pod,
  ResourceClaim,
  ResourceQuota,
  resourceType,
  storedReleaseChoice,
} from '@orrery/api/objects';
import { MemoryBroker, Subjects } from '@orrery/bus';
import { createInformers } from '@orrery/client';
import { controllerManagerService } from '@orrery/controller-manager';
import { schedulerService } from '@orrery/scheduler';
import { type Startable, startService } from '@orrery/service';
import { startCluster, type TestCluster } from '@orrery/testing';
import { claimDevice, named, publishDevice, requests } from './devices.fixture.ts';
import { recordWarnings } from './process-warnings.ts';

let cluster: TestCluster;
const running: { stop(): unknown }[] = [];
afterEach(async () => {
  jest.restoreAllMocks();
  for (const part of running.splice(0).reverse()) await part.stop();
  await cluster.close();
});

const withBetaDevices = (version: string) => ({
  version: '1.33',
  featureGates: { DynamicResourceAllocation: true },
  settings: { apiserver: { runtimeConfig: [`resource.k8s.io/${version}=true`] } },
});

/** As upstream, the quota controller counts from a cache that may lag, and does not recount when an object is added. A new limit makes it recount. */
async function countedClaims(): Promise<unknown> {
  const count = 'count/resourceclaims.resource.k8s.io';
  for (let limit = 5; ; limit += 1) {
    const patch = { type: 'apply', body: { spec: { hard: { [count]: `${limit}` } } } } as const;
    await cluster.settle(cluster.api.patch(ResourceQuota, named('q'), patch, { fieldManager: 'test' }));
    const quota = await cluster.waitFor(
      ResourceQuota,
      named('q'),
      (found) => found?.status.hard?.[count] === `${limit}` && found.status.used?.[count] !== undefined,
    );
    const used = quota?.status.used?.[count];
    if (used !== '0' || limit === 999) return used;
  }
}

async function allocatesCountsAndCollects(meanwhile?: () => Promise<void>): Promise<void> {
  await publishDevice(cluster);
  await claimDevice(cluster, 'a');
  await cluster.waitFor(Pod, named('a'), (pod) => pod?.status.phase === 'Running');
  const claim = await cluster.settle(cluster.api.get(ResourceClaim, named('a')));
  expect(claim).toMatchObject({ apiVersion: 'resource.k8s.io/v1', spec: { devices: { requests } } });
  await meanwhile?.();

  expect(await countedClaims()).toBe('1');
  await cluster.settle(cluster.api.delete(Pod, named('a'), { gracePeriodSeconds: 0 }));
  await cluster.waitForAll(ResourceClaim, (all) => all.length === 0);
}

it.each(['v1beta1', 'v1beta2'])('components use DRA where it is served only as %s', async (version) => {
  const warnings = recordWarnings();
  cluster = await startCluster(withBetaDevices(version));
  await allocatesCountsAndCollects(async () => {
    // With a long registry log, the object graph lists its resources.
    await cluster.stop('controller-manager-1');
    const fillers = Array.from({ length: 400 }, (_, i) => cluster.api.create(ConfigMap, { metadata: named(`c${i}`) }));
    await cluster.settle(Promise.all(fillers));
    await cluster.start('controller-manager-1');
  });
  expect(warnings.mock.calls.filter((call) => `${call}`.includes('UnknownField'))).toEqual([]);
});

it('components with a kubeconfig find the served version, and skip what is not served', async () => {
  const services = ['storage', 'apiserver', 'container-runtime', 'kubelet'] as const;
  cluster = await startCluster({ ...withBetaDevices('v1beta1'), services, time: 'real', https: true });
  const directory = mkdtempSync(join(tmpdir(), 'orrery-kubeconfig-'));
  running.push({ stop: () => rmSync(directory, { recursive: true }) });
  const common = { leaderElect: false, kubeconfig: join(directory, 'config') };
  writeFileSync(common.kubeconfig, cluster.kubeconfig ?? '');
  async function startOutside<Config>(service: Startable<Config>, config: Config): Promise<void> {
    const { host } = await cluster.connect(service.name);
    const bus = new MemoryBroker({ timers: host.timers }).connect();
    const context = { host, bus, subjects: new Subjects('outside'), instance: `${service.name}-1` };
    running.push(await startService(service, config, context, { processId: process.pid, version: 'test' }));
  }
  await startOutside(schedulerService, { ...common, kubernetesVersion: '1.33' });
  const certificateAuthority = cluster.certificates.authority.certificate;
  await startOutside(controllerManagerService, { ...common, clusterCidr: '10.244.0.0/16', certificateAuthority });

  await allocatesCountsAndCollects();
  expect(cluster.log.lines.map(({ message }) => message)).toContain('controllers started');
});

it('a token works in the served version, and an informer has the version of its type', async () => {
  cluster = await startCluster({ version: '1.37', services: ['storage', 'apiserver'] });
  const inVersion = (version: string) =>
    resourceType<ClusterTrustBundle>('certificates.k8s.io', version, 'clustertrustbundles');
  const spec = { trustBundle: cluster.certificates.authority.certificate };
  await cluster.settle(cluster.api.create(ClusterTrustBundle, { metadata: { name: 'listed' }, spec }));
  const informers = [await cluster.informer(ClusterTrustBundle), await cluster.informer(inVersion('v1'))];
  await cluster.settle(
    cluster.api.patch(
      ClusterTrustBundle,
      { namespace: '', name: 'logged' },
      { type: 'apply', body: { spec } },
      { fieldManager: 'test' },
    ),
  );
  await cluster.settle();

  for (const { lister, type } of informers)
    expect(lister.list().map(({ apiVersion }) => apiVersion)).toEqual(Array(2).fill(`${type.group}/${type.version}`));
  await expect(cluster.settle(cluster.api.list(inVersion('v1beta1')))).rejects.toThrow('could not find');
});

it("a user's request and informer fail for a kind that is not served", async () => {
  cluster = await startCluster({ version: '1.33', services: ['storage', 'apiserver'] });
  await expect(cluster.settle(cluster.api.list(ResourceClaim))).rejects.toThrow('could not find');
  const informers = createInformers(await cluster.connect('user'));
  informers.for(ResourceClaim);
  const started = informers.start().catch(() => undefined);
  await cluster.time.advance('1s');
  expect(informers.problem).toContain('could not find');
  await cluster.settle(Promise.all([informers.stop(), started]));
});

it('the feature gates of data without a version start no controller that fails on an API that is off', async () => {
  cluster = await startCluster({ featureGates: storedReleaseChoice({}).featureGates });
  await cluster.time.advance('10s');
  expect(cluster.log.lines.filter(({ level }) => level === 'warn' || level === 'error')).toEqual([]);
});
