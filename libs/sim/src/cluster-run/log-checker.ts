import { createHash } from 'node:crypto';
import { type LogEntry, openRegistryLog } from '@orrery/bus';
import { readRegistryEvent } from '@orrery/client';
import { errorMessage, type Milliseconds } from '@orrery/runtime';
import type { Invariant } from '../cluster-checks/invariant.ts';
import { builtInInvariants } from '../cluster-checks/invariants.ts';
import { deposedWrite } from '../cluster-checks/one-leader.ts';
import type { ClusterSimulation, ObjectChange } from '../cluster-model/cluster-simulation.ts';
import { nameOf } from '../cluster-model/stored-objects.ts';
import type { ClusterWorld } from '../cluster-world/cluster-world.ts';
import { problemOf } from './own-check.ts';

const changeTypes = [undefined, 'ADDED', 'MODIFIED', 'DELETED'] as const;
const logBytesMax = 1024 ** 3;
/** Longer than any outage: storage writes again what the broker has lost. */
const behindPatienceMs = 86_400_000;

/** Consumes the registry log, keeps the world's objects up to date, and checks the invariants at each entry. */
export class LogChecker {
  revision = 0;
  /** Leases and Events do not count: they go on in a cluster at rest. */
  writes = 0;
  lastWrite: { readonly at: Milliseconds; readonly text: string } = { at: 0, text: '' };
  private readonly hash = createHash('sha256');
  private readonly invariants: [string, Invariant][];

  constructor(private readonly world: ClusterWorld) {
    this.invariants = Object.entries(builtInInvariants(world));
  }

  get digest(): string {
    return this.hash.copy().digest('hex').slice(0, 16);
  }

  start(): void {
    const { world } = this;
    this.consume().catch((error: unknown) => world.fail('the registry log is complete', errorMessage(error), error));
  }

  add(invariants: ClusterSimulation['invariants'] = {}): void {
    for (const [name, check] of Object.entries(invariants))
      this.invariants.push([name, (change) => problemOf(() => check(this.world.objects, change))]);
  }

  private async consume(): Promise<void> {
    const { client, subjects, ended } = this.world;
    const log = await openRegistryLog(client.bus, subjects, logBytesMax);
    while ((await log.firstPosition()) === 0) await this.world.time.sleep(50);
    for await (const entry of log.follow({ after: (await log.firstPosition()) - 1, signal: ended, behindPatienceMs })) {
      if (this.world.finding) return;
      const change = this.apply(entry);
      if (change === undefined) continue;
      const sandboxes = await this.world.runtimes.sandboxes();
      for (const [name, invariant] of this.invariants) this.report(name, invariant(change, sandboxes));
    }
  }

  private apply({ data, position }: LogEntry): ObjectChange | undefined {
    this.revision = position;
    this.hash.update(data);
    const entry = readRegistryEvent(data, position);
    const { group, resource, cause } = entry.event;
    const type = changeTypes[entry.event.type as number];
    if (type === undefined) return undefined;
    const { user = '', subresource = '', reconcileId = '' } = cause ?? {};
    const change = this.world.objects.apply({ type, group, resource, object: entry.object, user, subresource });
    if (resource !== 'leases' && resource !== 'events') this.noteWrite(change);
    const sent = resource === 'events' ? undefined : this.world.candidates.writes.get(reconcileId);
    if (sent) this.report('one leader acts', deposedWrite(this.world, change, sent));
    return change;
  }

  private noteWrite({ type, object, user, subresource }: ObjectChange): void {
    const writer = user.split(':').at(-1) || 'apiserver';
    const text = `#${this.revision} ${writer}: ${type} ${nameOf(object)}${subresource && ` (${subresource})`}`;
    this.writes += 1;
    this.lastWrite = { at: this.world.time.monotonic(), text };
    this.world.timeline.add('controller', text);
  }

  private report(check: string, problem: string | undefined): void {
    if (problem !== undefined) this.world.fail(check, problem);
  }
}
