import { runTask } from '@orrery/runtime';
import type { AdmissionPlugin } from '../admission.ts';
import type { AdmissionAttributes } from '../admission-attributes.ts';
import type { AdmissionReader } from '../admission-reader.ts';

/** Nothing happens in namespaces that do not exist. */
export class NamespaceExists implements AdmissionPlugin {
  readonly name = 'NamespaceExists';

  constructor(private readonly reader: AdmissionReader) {}

  async validate({ operation, info, namespace }: AdmissionAttributes): Promise<void> {
    if (operation === 'CONNECT' || !info.namespaced || namespace === '') return;
    await runTask(this.reader.namespace(namespace));
  }
}
