import { ApiError, type ApiObject, Namespace, Node, Pod } from '@orrery/api/objects';
import type { DynamicClient } from '@orrery/client';
import type { Host } from '@orrery/runtime';
import { CaseRun } from '../../../test/controllers/case-run.ts';
import type { Observed } from './observer.ts';
import type { Scenario } from './scenarios.ts';

/** A stage is over when none of the scenario's objects has changed for this long. */
const quietMs = 3500;
const pollMs = 250;
const timeoutMs = 130_000;
/** Upstream notices a new node within five seconds. */
const registrationMs = 6000;

/** The end of a stage, before normalisation. */
export interface Snapshot {
  readonly objects: readonly ApiObject[];
  readonly suffixes: readonly string[];
  /** Of the stage's evictions, by pod. */
  readonly responses: Readonly<Record<string, string>>;
  /** The stage did not finish, and was the last. */
  readonly error?: string;
}

interface NodeChoice {
  /** So many with generated names, where upstream picks among them at random. */
  readonly count?: number;
  readonly zone?: string;
  readonly labels?: object;
  readonly annotations?: object;
}

/** Carries out one scenario on any cluster. */
export class ScenarioRun {
  private readonly scenario: Scenario;
  private readonly api: DynamicClient;
  private readonly host: Host;
  private readonly observed: Observed;
  private readonly steps: CaseRun;
  private responses: Record<string, string> = {};

  constructor(scenario: Scenario, api: DynamicClient, host: Host, observed: Observed) {
    this.scenario = scenario;
    this.api = api;
    this.host = host;
    this.observed = observed;
    this.steps = new CaseRun(
      { api, now: () => host.clock.now(), pass: (ms) => host.timers.sleep(ms) },
      scenario.namespace,
    );
  }

  async run(): Promise<Snapshot[]> {
    const snapshots: Snapshot[] = [];
    try {
      await this.api.create(Namespace, { metadata: { name: this.scenario.namespace }, spec: {} });
      await this.until('the service account', () => this.matches('"ServiceAccount"') && this.matches('kube-root-ca'));
      for (const stage of this.scenario.stages) {
        this.responses = {};
        for (const [line, value] of Object.entries(stage)) await this.step(line, value);
        await this.settle();
        snapshots.push(this.snapshot());
      }
    } catch (error) {
      snapshots.push({ ...this.snapshot(), error: String(error) });
    }
    return snapshots;
  }

  /** Removes the pods and cluster-scoped objects that the next scenario would see. */
  async cleanUp(): Promise<void> {
    await this.api.deleteCollection(Pod, { namespace: this.scenario.namespace }, { gracePeriodSeconds: 0 });
    await this.steps.cleanUp();
  }

  private step(line: string, value: unknown): Promise<unknown> {
    const [verb, target] = line.split(' ');
    switch (verb) {
      case 'nodes':
        return this.addNodes(value as Record<string, NodeChoice>);
      case 'script':
        return this.steps.perform(`patch ${target}`, { metadata: { annotations: { script: value } } });
      case 'image':
        return this.steps.perform(`patch ${target}`, {
          spec: { template: { spec: { containers: [{ name: 'main', image: value }] } } },
        });
      case 'taint': {
        const key = { namespace: '', name: `${this.scenario.namespace}-${target}` };
        return this.api.patch(Node, key, { type: 'json', operations: [{ op: 'add', path: '/spec/taints/-', value }] });
      }
      case 'evict':
        return this.evict(String(value));
      case 'until':
      case 'while':
        return this.until(`${verb} ${value}`, () => this.matches(String(value)) === (verb === 'until'));
      case 'second':
        return this.host.timers.sleep(60_000 - ((this.host.clock.now() - Number(value) * 1000) % 60_000));
      default:
        return this.steps.perform(line, value);
    }
  }

  private async addNodes(nodes: Record<string, NodeChoice>): Promise<void> {
    for (const [role, { count, zone = 'a', labels, annotations }] of Object.entries(nodes)) {
      const metadata = {
        ...(count && { name: null, generateName: `$ns-${role}-` }),
        labels: { $ns: role, 'topology.kubernetes.io/zone': `$ns-${zone}`, ...labels },
        annotations,
      };
      // The taint keeps the pods of concurrent scenarios away.
      const node = { metadata, spec: { taints: [{ key: '$ns', effect: 'NoSchedule' }] } };
      for (let index = 0; index < (count ?? 1); index++)
        await this.steps.perform(`create Node/$ns-${role}${index || ''}`, node);
    }
    await this.host.timers.sleep(registrationMs);
  }

  private async evict(name: string): Promise<void> {
    const key = { namespace: this.scenario.namespace, name };
    try {
      await this.api.createSubresource(Pod, key, 'eviction', {
        apiVersion: 'policy/v1',
        kind: 'Eviction',
        metadata: key,
      });
      this.responses[name] = 'evicted';
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      this.responses[name] = `${error.status.code} ${error.status.message}`;
    }
  }

  private matches(pattern: string): boolean {
    const expression = new RegExp(pattern);
    return [...this.observed.objects.values()].some((object) => expression.test(JSON.stringify(object)));
  }

  private settle(): Promise<void> {
    const { clock } = this.host;
    const start = clock.monotonic();
    return this.until('rest', () => clock.monotonic() - Math.max(start, this.observed.changedAt) >= quietMs);
  }

  private async until(subject: string, condition: () => boolean): Promise<void> {
    const { clock, timers } = this.host;
    const deadline = clock.monotonic() + timeoutMs;
    while (!condition()) {
      if (clock.monotonic() > deadline) throw new Error(`timed out: ${subject}`);
      await timers.sleep(pollMs);
    }
  }

  private snapshot(): Snapshot {
    return {
      objects: [...this.observed.objects.values()],
      suffixes: [...this.observed.suffixes],
      responses: this.responses,
    };
  }
}
