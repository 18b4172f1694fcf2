import { readEncryptionConfiguration } from '@orrery/apiserver';
import { readSchedulerConfiguration } from '@orrery/scheduler';
import type { SpecField } from '../spec/cluster-spec.ts';

/** Checks the files that the plan only hands on, as the service that reads them would. */
export function checkServiceFiles(field: SpecField, content: () => Uint8Array): void {
  if (field === 'schedulerConfig') readSchedulerConfiguration(content());
  if (field === 'encryptionProviderConfig') readEncryptionConfiguration(content(), { path: field, reload: true });
}
