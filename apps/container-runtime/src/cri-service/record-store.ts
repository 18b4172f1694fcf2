import { CriError } from '@orrery/cri';
import type { Disk, Logger } from '@orrery/runtime';
import { RecordIndex } from './record-index.ts';
import { decodeRecord, encodeRecord } from './record-json.ts';
import { type ContainerRecord, type SandboxRecord, sandboxName } from './records.ts';

/** Kubelets label with it what belongs to a pod, and ask for one pod's sandboxes and containers at each step of that pod. */
const podUidLabel = 'io.kubernetes.pod.uid';

/**
 * The sandboxes and containers that exist, in the order of their making. With a disk, each is also a file there, written before the
 * change it describes is acknowledged.
 */
export class RecordStore {
  readonly sandboxes = new Map<string, SandboxRecord>();
  readonly containers = new Map<string, ContainerRecord>();
  private readonly sandboxesByName = new RecordIndex<SandboxRecord>(({ config }) => sandboxName(config));
  private readonly sandboxesByPod = new RecordIndex<SandboxRecord>(({ config }) => config.labels[podUidLabel]);
  private readonly containersByPod = new RecordIndex<ContainerRecord>(({ config }) => config.labels[podUidLabel]);
  private readonly containersBySandbox = new RecordIndex<ContainerRecord>(({ sandboxId }) => sandboxId);

  constructor(
    private readonly disk: Disk | undefined,
    private readonly logger: Logger,
  ) {}

  async load(): Promise<void> {
    if (!this.disk) return;
    for (const record of await this.read<SandboxRecord>(this.disk, 'sandboxes')) this.addSandbox(record);
    for (const record of await this.read<ContainerRecord>(this.disk, 'containers')) this.addContainer(record);
  }

  async saveSandbox(record: SandboxRecord): Promise<void> {
    this.addSandbox(record);
    await this.disk?.writeFile(`sandboxes/${record.id}.json`, encodeRecord(record));
  }

  async saveContainer(record: ContainerRecord): Promise<void> {
    this.addContainer(record);
    await this.disk?.writeFile(`containers/${record.id}.json`, encodeRecord(record));
  }

  async forgetSandbox(id: string): Promise<void> {
    await this.disk?.remove(`sandboxes/${id}.json`);
    const record = this.sandboxes.get(id);
    if (record === undefined) return;
    this.sandboxes.delete(id);
    this.sandboxesByName.remove(record);
    this.sandboxesByPod.remove(record);
  }

  async forgetContainer(id: string): Promise<void> {
    await this.disk?.remove(`containers/${id}.json`);
    const record = this.containers.get(id);
    if (record === undefined) return;
    this.containers.delete(id);
    this.containersByPod.remove(record);
    this.containersBySandbox.remove(record);
  }

  /** By id, or by the start of one that no other has. */
  findSandbox(id: string): SandboxRecord | undefined {
    return findByPrefix(this.sandboxes, id);
  }

  findContainer(id: string): ContainerRecord | undefined {
    return findByPrefix(this.containers, id);
  }

  sandbox(id: string): SandboxRecord {
    const found = this.findSandbox(id);
    if (!found) throw new CriError('notFound', `an error occurred when try to find sandbox "${id}": not found`);
    return found;
  }

  container(id: string): ContainerRecord {
    const found = this.findContainer(id);
    if (!found) throw new CriError('notFound', `an error occurred when try to find container "${id}": not found`);
    return found;
  }

  containersOf(sandboxId: string): ContainerRecord[] {
    return [...this.containersBySandbox.of(sandboxId)];
  }

  sandboxNamed(name: string): SandboxRecord | undefined {
    const [found] = this.sandboxesByName.of(name);
    return found;
  }

  /** All sandboxes that a filter with these labels can match; with a pod's label only that pod's. */
  sandboxesLabelled(labels: Readonly<Record<string, string>> | undefined): SandboxRecord[] {
    const uid = labels?.[podUidLabel];
    return [...(uid === undefined ? this.sandboxes.values() : this.sandboxesByPod.of(uid))];
  }

  containersLabelled(labels: Readonly<Record<string, string>> | undefined): ContainerRecord[] {
    const uid = labels?.[podUidLabel];
    return [...(uid === undefined ? this.containers.values() : this.containersByPod.of(uid))];
  }

  private addSandbox(record: SandboxRecord): void {
    this.sandboxes.set(record.id, record);
    this.sandboxesByName.add(record);
    this.sandboxesByPod.add(record);
  }

  private addContainer(record: ContainerRecord): void {
    this.containers.set(record.id, record);
    this.containersByPod.add(record);
    this.containersBySandbox.add(record);
  }

  /** The records of a folder, in the order of their making. */
  private async read<T extends { createdAt: bigint }>(disk: Disk, folder: string): Promise<T[]> {
    await disk.removeUnfinished?.(folder);
    const records: T[] = [];
    for (const file of await disk.list(folder)) {
      const bytes = await disk.readFile(`${folder}/${file}`);
      const record = bytes && decodeRecord<T>(bytes);
      if (record) records.push(record);
      else this.logger.error('unreadable record ignored', { folder, file });
    }
    return records.sort((a, b) => (a.createdAt < b.createdAt ? -1 : a.createdAt > b.createdAt ? 1 : 0));
  }
}

function findByPrefix<T>(records: Map<string, T>, id: string): T | undefined {
  const exact = records.get(id);
  if (exact || id === '') return exact;
  let found: T | undefined;
  for (const [key, record] of records) {
    if (!key.startsWith(id)) continue;
    if (found) return undefined;
    found = record;
  }
  return found;
}
