import { isRecord } from '@orrery/api/objects';
import { type Disk, tryParseJson } from '@orrery/runtime';
import { type Operation, operationKinds } from '../operation.ts';

/** On the recorder's disk, beside the segments. */
const operationDirectory = 'operations-v1';
const idPattern = /^\d{10}-[a-z]+-[a-z]+$/;

/** The operations of a recording. */
export interface OperationSource {
  /** In the order in which they began. */
  list(): Promise<Operation[]>;
  detailsOf(id: string): Promise<unknown>;
}

/** One file for each operation, replaced as a whole, so that the launcher and the recorder need no lock. Files that are damaged are skipped. */
export class OperationFiles implements OperationSource {
  /** They no longer change. */
  private ended = new Map<string, Operation>();

  constructor(private readonly disk: Disk) {}

  async ids(): Promise<string[]> {
    return (await this.disk.list(operationDirectory)).filter(isOperationId);
  }

  async list(): Promise<Operation[]> {
    const found: Operation[] = [];
    for (const id of await this.ids()) {
      const operation = this.ended.get(id) ?? (await this.read(id));
      if (isOperation(operation)) found.push(operation);
    }
    this.ended = new Map(found.flatMap((one) => (one.end ? [[one.id, one]] : [])));
    return found;
  }

  async detailsOf(id: string): Promise<unknown> {
    return isOperationId(id) ? this.read(`${id}.details`) : undefined;
  }

  async write(operation: Operation, details: unknown): Promise<void> {
    const path = `${operationDirectory}/${operation.id}`;
    if (details !== undefined) await this.disk.writeFile(`${path}.details`, Buffer.from(JSON.stringify(details)));
    await this.disk.writeFile(path, Buffer.from(JSON.stringify(operation)));
  }

  async remove(id: string): Promise<void> {
    this.ended.delete(id);
    await this.disk.remove(`${operationDirectory}/${id}.details`);
    await this.disk.remove(`${operationDirectory}/${id}`);
  }

  private async read(name: string): Promise<unknown> {
    const bytes = await this.disk.readFile(`${operationDirectory}/${name}`);
    return bytes && tryParseJson(Buffer.from(bytes).toString());
  }
}

/** Also false for a kind of a later release. */
export function isOperation(value: unknown): value is Operation {
  if (!isRecord(value)) return false;
  const { id, kind, user, start, end = start, targets = [], versions = { from: '', to: '' } } = value;
  const { subject = '', error = '', question = '', verdict = '' } = value;
  const isMoment = (one: unknown) => isRecord(one) && [one.revision, one.timeMs].every(Number.isSafeInteger);
  if (!Array.isArray(targets) || !isRecord(versions) || ![start, end].every(isMoment)) return false;
  const texts = [user, subject, error, question, verdict, versions.from, versions.to, ...targets];
  return (
    isOperationId(id) && operationKinds.some((one) => one === kind) && texts.every((one) => typeof one === 'string')
  );
}

function isOperationId(id: unknown): boolean {
  return typeof id === 'string' && idPattern.test(id);
}
