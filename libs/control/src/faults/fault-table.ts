import { alreadyExists, badRequest, notFound } from '@orrery/api/objects';
import { controlGroup } from '@orrery/api/simulation';
import type { Fault } from '@orrery/chaos';
import { errorMessage } from '@orrery/runtime';
import type { ControlledCluster } from '../cluster/controlled-cluster.ts';

export interface FaultStatus {
  /** `Pending`: before or between its rounds. */
  phase: 'Pending' | 'Active' | 'Ended' | 'Failed';
  /** As the command line has it. */
  readonly description: string;
  targets: readonly string[];
  /** Of all rounds so far. */
  strikes: number;
  /** For each round of `disk-corrupt` that is over: the instance, the file and what was done to it. */
  damage?: readonly string[];
  message?: string;
  /** Its resource is unknown, or it has ended without a strike. */
  warnings?: readonly string[];
}

export interface NamedFault {
  readonly name: string;
  readonly spec: Fault;
  readonly status: FaultStatus;
}

interface Entry extends NamedFault {
  readonly id: string;
  readonly ending: AbortController;
  over: Promise<void>;
}

const resource = { group: controlGroup, resource: 'faults' };
/** Beyond it, the oldest one that has ended is forgotten. */
const faultsMax = 100;

/** The Fault objects of a cluster. Throws `ApiError`. */
export class FaultTable {
  private readonly entries = new Map<string, Entry>();

  constructor(private readonly cluster: Pick<ControlledCluster, 'chaos' | 'host'>) {}

  /** Resolves when the fault has begun; at once where it has `after`. Its chances follow from its name. `user` is for the history. */
  async create(name: string, spec: unknown, user?: string): Promise<NamedFault> {
    const [{ cluster }, { Chaos, faultText, ChaosError }] = await Promise.all([
      this.cluster.chaos(),
      import('@orrery/chaos'),
    ]);
    const chaos = new Chaos({ ...cluster, user: user || cluster.user });
    try {
      const fault = chaos.check(spec, 'spec');
      const entry = this.add(name, fault, faultText(fault));
      const { status, id, ending } = entry;
      const begun = Promise.withResolvers<void>();
      const played = chaos.inject(fault, {
        id,
        seed: name,
        signal: ending.signal,
        begun: (targets) => {
          Object.assign(status, { phase: 'Active', targets });
          begun.resolve();
        },
        ended: ({ strikes, targets, damage }) => {
          Object.assign(status, { phase: 'Pending', strikes: status.strikes + strikes });
          if (damage) status.damage = [...(status.damage ?? []), `${targets.join(', ')}: ${damage}`];
        },
        warned: (warning) => Object.assign(status, { warnings: [...(status.warnings ?? []), warning] }),
      });
      entry.over = played.then(
        () => void Object.assign(status, { phase: 'Ended' }),
        (error: unknown) => void Object.assign(status, { phase: 'Failed', message: errorMessage(error) }),
      );
      if (fault.after === undefined)
        await Promise.race([begun.promise, played]).catch((error: unknown) => this.forget(name, error));
      return entry;
    } catch (error) {
      throw error instanceof ChaosError ? badRequest(error.message) : error;
    }
  }

  async get(name: string): Promise<NamedFault> {
    const entry = this.entry(name);
    const { phase, targets, strikes } = entry.status;
    if (phase !== 'Active') return entry;
    const ofRound = await (await this.cluster.chaos()).strikesOf(entry.id, targets);
    return { ...entry, status: { ...entry.status, strikes: Math.max(entry.status.strikes, strikes + ofRound) } };
  }

  list(): Promise<NamedFault[]> {
    return Promise.all([...this.entries.keys()].sort().map((name) => this.get(name)));
  }

  /** Resolves when the fault has ended. */
  async delete(name: string): Promise<NamedFault> {
    const entry = this.entry(name);
    this.entries.delete(name);
    entry.ending.abort();
    await entry.over;
    return entry;
  }

  /** Resolves with their warnings. */
  async deleteAll(): Promise<string[]> {
    const deleted = await Promise.all([...this.entries.keys()].map((name) => this.delete(name)));
    return deleted.flatMap(({ status }) => status.warnings ?? []);
  }

  private add(name: string, spec: Fault, description: string): Entry {
    if (this.entries.has(name)) throw alreadyExists(resource, name);
    if (this.entries.size >= faultsMax) {
      const over = [...this.entries.values()].find(({ status }) => ['Ended', 'Failed'].includes(status.phase));
      if (over === undefined) throw badRequest(`a cluster has at most ${faultsMax} faults: delete one`);
      this.entries.delete(over.name);
    }
    const status: FaultStatus = { phase: 'Pending', description, targets: [], strikes: 0 };
    const id = this.cluster.host.ids.suffix(8);
    const entry = { name, spec, status, id, ending: new AbortController(), over: Promise.resolve() };
    this.entries.set(name, entry);
    return entry;
  }

  private forget(name: string, error: unknown): never {
    this.entries.delete(name);
    throw error;
  }

  private entry(name: string): Entry {
    const entry = this.entries.get(name);
    if (entry === undefined) throw notFound(resource, name);
    return entry;
  }
}
