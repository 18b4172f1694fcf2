import { GrpcCode, GrpcError } from '@orrery/grpc/plugins';
import { type Host, Turns } from '@orrery/runtime';
import { recordsFolder } from '../volume-provisioner-config.ts';
import { quantityOf } from './sizes.ts';
import type { Stored, VolumeDisk } from './volume-disk.ts';

const namePattern = /^\w[\w.-]{0,127}$/;

/** The volumes and snapshots of a node, and the room that they leave. One exists from the moment that its record is written, after its contents. */
export class VolumeStore {
  private readonly records = new Map<string, Stored>();
  /** Bytes by name, also of what is still being made. */
  private readonly reserved = new Map<string, number>();
  private readonly turns = new Turns();

  constructor(
    readonly nodeName: string,
    readonly disk: VolumeDisk,
    private readonly host: Pick<Host, 'disk' | 'clock'>,
    private readonly capacity: number,
  ) {}

  async load(): Promise<void> {
    for (const file of await this.host.disk.list(recordsFolder)) {
      if (!file.endsWith('.json')) continue;
      const stored: Stored = JSON.parse(
        new TextDecoder().decode(await this.host.disk.readFile(`${recordsFolder}/${file}`)),
      );
      this.records.set(stored.name, stored);
      this.reserved.set(stored.name, stored.bytes);
    }
  }

  get room(): number {
    return Math.max(
      0,
      [...this.reserved.values()].reduce((left, bytes) => left - bytes, this.capacity),
    );
  }

  list(): Stored[] {
    return [...this.records.values()];
  }

  handleOf({ name }: Pick<Stored, 'name'>): string {
    return `${this.nodeName}/${name}`;
  }

  /** Runs `work` when nothing else works on what the handle names, which need not exist. */
  withName<T>(handle: string, work: (name: string) => Promise<T>): Promise<T> {
    const name = handle.slice(this.nodeName.length + 1);
    if (handle !== this.handleOf({ name }) || !namePattern.test(name)) {
      throw new GrpcError(GrpcCode.invalidArgument, `"${handle}" is no handle of node ${this.nodeName}`);
    }
    return this.turns.take(name, () => work(name));
  }

  /** The same for what must exist. */
  with<T>(handle: string, work: (stored: Stored) => Promise<T>): Promise<T> {
    return this.withName(handle, (name) => {
      const stored = this.records.get(name);
      if (stored === undefined) throw new GrpcError(GrpcCode.notFound, `${handle} does not exist`);
      return work(stored);
    });
  }

  /** Answers what has the name already, if anything. `shape` is given the source. */
  create(
    name: string,
    sourceHandle: string | undefined,
    shape: (source?: Stored) => Omit<Stored, 'name' | 'createdAt'>,
  ): Promise<Stored> {
    const handle = this.handleOf({ name });
    if (handle === sourceHandle) throw new GrpcError(GrpcCode.invalidArgument, `${handle} cannot be its own source`);
    const make = async (source?: Stored) => {
      const stored = { ...shape(source), name, createdAt: this.host.clock.now() };
      this.reserve(stored);
      try {
        await this.disk.create(stored, source);
        return await this.record(stored);
      } catch (error) {
        await this.forget(name);
        throw error;
      }
    };
    return this.withName(
      handle,
      async () => this.records.get(name) ?? (sourceHandle === undefined ? make() : this.with(sourceHandle, make)),
    );
  }

  /** Never makes a volume smaller. */
  resize(handle: string, bytes: (stored: Stored) => number): Promise<Stored> {
    return this.with(handle, (stored) => {
      const larger = { ...stored, bytes: Math.max(bytes(stored), stored.bytes) };
      this.reserve(larger);
      return this.record(larger);
    });
  }

  remove(handle: string): Promise<void> {
    return this.withName(handle, (name) => this.forget(name));
  }

  private reserve({ name, bytes }: Stored): void {
    const more = bytes - (this.reserved.get(name) ?? 0);
    if (more > this.room) {
      throw new GrpcError(
        GrpcCode.resourceExhausted,
        `node ${this.nodeName} has ${quantityOf(this.room)} left, and ${quantityOf(more)} are needed`,
      );
    }
    this.reserved.set(name, bytes);
  }

  private async record(stored: Stored): Promise<Stored> {
    await this.host.disk.writeFile(`${recordsFolder}/${stored.name}.json`, Buffer.from(JSON.stringify(stored)));
    this.records.set(stored.name, stored);
    return stored;
  }

  private async forget(name: string): Promise<void> {
    await this.disk.remove(name);
    await this.host.disk.remove(`${recordsFolder}/${name}.json`);
    this.records.delete(name);
    this.reserved.delete(name);
  }
}
