import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Node, ServiceAccount } from '@orrery/api/objects';
import { type ApiWatcher, BusApiClient, createInformers, type DynamicClient, HttpApiClient } from '@orrery/client';
import { type Host, MemoryLogger, systemHost } from '@orrery/runtime';
import { startCluster } from '@orrery/testing';
import { UpstreamControlPlane, until } from '../../bench/upstream/upstream-control-plane.ts';
import { comparedVersion } from '../run/suite.ts';
import { Observer } from './observer.ts';
import { ScenarioRun, type Snapshot } from './scenario-run.ts';
import type { ScenarioGroup } from './scenarios.ts';
import { ScriptedKubelet } from './scripted-kubelet.ts';

/** For the shared nodes to become ready, all controllers to fill their caches, and the other clusters to start. */
const warmUpMs = 25_000;
/** Between the starts of concurrent scenarios, which would otherwise delay each other. */
const staggerMs = 700;
/** A rejected eviction is an outcome, and is not retried. */
const clientOptions = { fieldManager: 'scenario', attemptsMax: 1 };

/** By scenario name. */
export type Snapshots = Record<string, Snapshot[]>;

/** In real time, with upstream's default periods and rates. The clusters run at once, but start in turn: they would pick the same free ports. */
export async function runOnUpstream(groups: readonly ScenarioGroup[]): Promise<Snapshots> {
  const runs: Promise<Snapshots>[] = [];
  for (const group of groups) {
    const started = Promise.withResolvers<void>();
    runs.push(runOnControlPlane(group, started.resolve));
    await Promise.race([started.promise, Promise.all(runs)]);
  }
  return Object.assign({}, ...(await Promise.all(runs)));
}

async function runOnControlPlane(group: ScenarioGroup, onStarted: () => void): Promise<Snapshots> {
  const directory = mkdtempSync(join(tmpdir(), 'orrery-differential-'));
  const plane = await UpstreamControlPlane.start(directory);
  const host = systemHost({ dataFolder: directory, logger: new MemoryLogger() });
  const api = new HttpApiClient(plane.access, host.timers, clientOptions);
  try {
    await plane.startControllers({ 'leader-elect': 'false', 'flex-volume-plugin-dir': join(directory, 'plugins') });
    await until(async () => (await api.get(ServiceAccount, { namespace: 'default', name: 'default' })) !== undefined);
    onStarted();
    return await runGroup(group, api, host);
  } finally {
    api.close();
    await plane[Symbol.asyncDispose]();
    rmSync(directory, { recursive: true });
  }
}

/** In virtual time. */
export async function runOnOrrery(group: ScenarioGroup): Promise<Snapshots> {
  const cluster = await startCluster({
    version: comparedVersion,
    services: ['storage', 'apiserver', 'controller-manager', 'scheduler'],
    nodes: 0,
    patience: '1h',
    controllers: ['*', '-node-ipam-controller'],
    settings: { 'controller-manager': { leaderElect: false, namespaceDeletionGracePeriodMs: 5000 } },
  });
  try {
    const { bus, subjects, host } = await cluster.connect('scenarios');
    const api = new BusApiClient(bus, subjects, 'system:admin', { timers: host.timers, ...clientOptions });
    return await cluster.settle(runGroup(group, api, host));
  } finally {
    await cluster.close();
  }
}

async function runGroup(group: ScenarioGroup, api: DynamicClient & ApiWatcher, host: Host): Promise<Snapshots> {
  const informers = createInformers({ api, host });
  const observer = new Observer(informers, host.clock);
  const kubelet = new ScriptedKubelet(api, host, informers);
  const snapshots: Snapshots = {};
  const waiting = group.scenarios.values();
  const work = async (delayMs: number) => {
    await host.timers.sleep(delayMs);
    for (const scenario of waiting) {
      const run = new ScenarioRun(scenario, api, host, observer.observe(scenario.namespace));
      snapshots[scenario.name] = await run.run();
      if (group.concurrency === 1) await run.cleanUp();
    }
  };
  const finished = new AbortController();
  try {
    await informers.start();
    for (const [name, zone] of Object.entries(group.nodes))
      await api.create(Node, {
        metadata: { name, labels: { 'kubernetes.io/hostname': name, 'topology.kubernetes.io/zone': zone } },
        spec: {},
      });
    const workers = Array.from({ length: group.concurrency }, (_, index) => work(warmUpMs + index * staggerMs));
    await Promise.all([kubelet.run(finished.signal), Promise.all(workers).finally(() => finished.abort())]);
    return snapshots;
  } finally {
    await informers.stop();
  }
}
