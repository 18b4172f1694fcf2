import { type ApiObject, applyDefaults, isAlreadyExists, Namespace, strategyOf } from '@orrery/api';
import { formatTime, type Host, runTask } from '@orrery/runtime';
import type { ObjectStore } from '../../registry/object-store.ts';
import { ownCause } from '../../storage/stored-cause.ts';
import type { AdmissionPlugin } from '../admission.ts';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import type { AdmissionReader } from '../admission-reader.ts';

/** Makes the namespace that something is to be created in. */
export class NamespaceAutoProvision implements AdmissionPlugin {
  readonly name = 'NamespaceAutoProvision';

  constructor(
    private readonly reader: AdmissionReader,
    private readonly objects: Pick<ObjectStore, 'create'>,
    private readonly host: Pick<Host, 'clock' | 'ids'>,
  ) {}

  async admit({ operation, info, namespace, dryRun }: AdmissionAttributes): Promise<void> {
    if (dryRun || operation !== 'CREATE' || !info.namespaced || namespace === '') return;
    if ((await this.reader.find(Namespace, '', namespace)) === undefined) await this.create(namespace);
  }

  private async create(name: string): Promise<void> {
    const { clock, ids } = this.host;
    const stored = this.reader.rowOf(Namespace);
    const object = { apiVersion: 'v1', kind: 'Namespace', metadata: { name } } as ApiObject;
    applyDefaults(stored, object);
    strategyOf(stored).prepareForCreate(object, {
      now: formatTime(clock.now()),
      namespace: '',
      newUid: () => ids.uuid(),
      nameSuffix: () => ids.suffix(5),
    });
    try {
      await runTask(
        this.objects.create({ stored, namespace: '', name }, object, { dryRun: false, cause: ownCause('create') }),
      );
    } catch (error) {
      // Somebody else was quicker.
      if (!isAlreadyExists(error)) throw error;
    }
  }
}
