import {
  type ApiObject,
  CustomResourceDefinition,
  isNotFound,
  isPodTerminal,
  Pod,
  type ResourceTable,
  SimulatedPodRule,
} from '@orrery/api';
import { rulesAnnotation, simulatedPodRuleDefinition } from '@orrery/api/simulation';
import { type Host, WorkLoop } from '@orrery/runtime';
import type { ObjectCache } from '../cache/object-cache.ts';
import type { CacheListener } from '../cache/resource-cache.ts';
import type { SystemWriter } from '../registry/system-writer.ts';
import type { PodRules } from './pod-rules.ts';

export interface PodRuleKeeperParts {
  readonly rules: PodRules;
  readonly table: ResourceTable;
  readonly cache: ObjectCache;
  readonly writer: SystemWriter;
  /** Creates the CRD at the start, where there is none. */
  readonly installsDefinition: boolean;
  readonly host: Pick<Host, 'timers' | 'logger'>;
}

/** The interval finds pods that were being admitted while a rule changed. */
const pace = { name: 'simulated pod rules', interval: 10_000, retryDelay: 1_000 };

/** Applies changed SimulatedPodRules to the pods that exist. Safe to run by several API servers at once. */
export class PodRuleKeeper implements CacheListener {
  private readonly loop: WorkLoop;
  private isStarted = false;
  /** The last changes of rules and pods that a whole pass has seen. */
  private seen = '';

  constructor(private readonly parts: PodRuleKeeperParts) {
    this.loop = new WorkLoop(() => this.pass(), pace, parts.host.timers, parts.host.logger);
  }

  async start(): Promise<void> {
    const { rules, table, cache, writer, installsDefinition } = this.parts;
    const { group, version, resource } = CustomResourceDefinition;
    const definitions = table.find(group, version, resource);
    this.isStarted = true;
    rules.stored.listen(this);
    // A cluster that has never had a rule has no timer for them.
    const hadRules = cache
      .resource(group, resource)
      .range('')
      .some(({ key }) => key.endsWith(SimulatedPodRule.group));
    if (hadRules) this.loop.start();
    if (!installsDefinition || !definitions) return;
    await writer.ensureBuiltIn(definitions, simulatedPodRuleDefinition);
    if (!hadRules) return;
    // Not awaited: a user's webhook may be down.
    void writer
      .repair(definitions, '', simulatedPodRuleDefinition.metadata.name, '', withCurrentSchema)
      .catch((error) => this.parts.host.logger.warn('CRD of simulated pod rules not updated', { error }));
  }

  stop(): Promise<void> {
    this.isStarted = false;
    this.parts.rules.stored.unlisten(this);
    return this.loop.stop();
  }

  onEvent(): void {
    this.loop.start();
  }

  onReset(): void {
    this.loop.start();
  }

  private async pass(): Promise<boolean> {
    const { rules, table, cache, writer, host } = this.parts;
    const pods = cache.resource(Pod.group, Pod.resource);
    const state = `${rules.stored.lastChange}/${rules.stored.size > 0 ? pods.lastChange : ''}`;
    if (state === this.seen) return true;
    let isDone = true;
    for (const { object } of pods.range('')) {
      const pod = object as Pod;
      const { name, namespace = '', annotations } = pod.metadata;
      if (!this.isStarted) return false;
      if (isPodTerminal(pod)) continue;
      if ((await rules.annotationOf(pod)) === annotations?.[rulesAnnotation]) continue;
      try {
        // Admission writes the annotation.
        await writer.modify(table.mustFind(Pod), namespace, name, '', (current) => current.object);
      } catch (error) {
        if (isNotFound(error)) continue;
        host.logger.warn('simulated pod rules not applied', { pod: `${namespace}/${name}`, error });
        isDone = false;
      }
    }
    if (isDone) this.seen = state;
    return isDone;
  }
}

/** The CRD that an earlier release has stored lacks the newest field. */
function withCurrentSchema(object: ApiObject): ApiObject {
  const stored = object as CustomResourceDefinition;
  if (JSON.stringify(stored.spec.versions).includes('"probeFailures"')) return stored;
  const current = { ...stored, spec: { ...stored.spec, versions: simulatedPodRuleDefinition.spec.versions } };
  return structuredClone(current);
}
