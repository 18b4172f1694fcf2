import { ConfigMap, Event, Namespace, NetworkPolicy, Pod, Secret, Service } from '@orrery/api/objects';
import { type ApiWatcher, createInformers, type DynamicClient, type Lister } from '@orrery/client';
import type { Host } from '@orrery/runtime';
import { factsOf, hasEnded, type Observation } from '../compare/outcome.ts';
import type { Manifest } from '../scenarios/chart.ts';
import type { Scenario } from '../scenarios/scenarios.ts';

/** Their pods fit on one node. */
export const batchSize = 50;
const pollMs = 2_000;
/** Longer than a probe takes to fail and its container to stop, and than the first restart backoff. */
const quietMs = 24_000;
const stageMaxMs = 240_000;
/** Between the starts of pods, which would otherwise delay each other. */
const staggerMs = 500;
const kinds = { ConfigMap, NetworkPolicy, Pod, Secret, Service };

/** A cluster of one node. */
export interface Side {
  readonly api: DynamicClient & ApiWatcher;
  readonly host: Host;
  /** Kills the process, and resolves when another has been started. */
  restart(service: 'kubelet' | 'container-runtime'): Promise<void>;
}

/** By scenario name: one observation for each stage. */
export type Observations = Record<string, Observation[]>;

/** Installs the charts, restarts the kubelet and the runtime, runs the charts' tests, and deletes the servers. */
export async function runStages(scenarios: readonly Scenario[], side: Side): Promise<Observations> {
  const { api, host } = side;
  const informers = createInformers({ api, host });
  const watch = new BatchWatch(scenarios, host, informers.for(Pod).lister, informers.for(Event).lister);
  const create = ({ kind, metadata, ...content }: Manifest, namespace: string) =>
    api.create(kinds[kind] as typeof ConfigMap, { ...content, metadata: { ...metadata, namespace } });
  const inTurn = async (act: (scenario: Scenario) => Promise<unknown> | undefined) => {
    for (const scenario of scenarios) await Promise.all([act(scenario), host.timers.sleep(staggerMs)]);
  };
  await informers.start();
  try {
    for (const { namespace, objects } of scenarios) {
      await api.create(Namespace, { metadata: { name: namespace }, spec: {} });
      for (const object of objects) await create(object, namespace);
    }
    await inTurn(({ server, namespace }) => create(server, namespace));
    await watch.untilQuiet(quietMs);
    watch.observe('web');
    for (const service of ['container-runtime', 'kubelet'] as const) {
      await side.restart(service);
      await watch.untilQuiet(quietMs / 2);
    }
    await inTurn(({ test, namespace }) => test && create(test, namespace));
    await watch.untilQuiet(2 * pollMs, 'test');
    watch.observe('web');
    watch.observe('test');
    await inTurn(({ namespace }) => api.delete(Pod, { namespace, name: 'web' }));
    await watch.untilQuiet(2 * pollMs, 'web');
    watch.observe('web');
    return watch.observations;
  } finally {
    await informers.stop();
  }
}

class BatchWatch {
  readonly observations: Observations = {};
  private readonly scenarios: readonly Scenario[];
  private readonly host: Host;
  private readonly pods: Lister<Pod>;
  private readonly events: Lister<Event>;

  constructor(scenarios: readonly Scenario[], host: Host, pods: Lister<Pod>, events: Lister<Event>) {
    this.scenarios = scenarios;
    this.host = host;
    this.pods = pods;
    this.events = events;
  }

  observe(pod: string): void {
    for (const { name, namespace } of this.scenarios)
      this.observations[name] = [...(this.observations[name] ?? []), this.read(namespace, pod)];
  }

  /** Until no pod has reached a new state for so long, and all pods named `ending` have ended. One that never does shows in its outcome. */
  async untilQuiet(durationMs: number, ending?: string): Promise<void> {
    const seen = new Set<string>();
    for (let [quiet, waited] = [0, 0]; quiet < durationMs && waited < stageMaxMs; waited += pollMs) {
      await this.host.timers.sleep(pollMs);
      const before = seen.size;
      const all = this.scenarios.map(({ namespace }) => this.read(namespace, ending ?? 'web'));
      for (const [index, one] of all.entries()) seen.add(`${index} ${factsOf(one)}`);
      const isWaiting = ending && all.some(({ pod }) => pod?.spec.nodeName && !hasEnded(pod));
      quiet = isWaiting || seen.size > before ? 0 : quiet + pollMs;
    }
  }

  private read(namespace: string, name: string): Observation {
    const events = this.events
      .list(namespace)
      .filter(({ involvedObject }) => involvedObject.kind === 'Pod' && involvedObject.name === name)
      .map(({ type = '', reason = '', message = '' }) => ({ type, reason, message }));
    return { pod: this.pods.get({ namespace, name }), events };
  }
}
