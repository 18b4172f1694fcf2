import { isEncrypted } from '@orrery/api';
import type { Host } from '@orrery/runtime';
import { MetricsRegistry } from '@orrery/service';
import { Encryption } from './encryption.ts';
import { UntransformableObjectError } from './object-vault.ts';

/** A version of a key in storage. A deletion has an empty value. */
export interface StoredVersion {
  readonly key: string;
  readonly value: Uint8Array;
}

/** The keys whose last version the `EncryptionConfiguration` at `path` does not decrypt. Throws `EncryptionConfigurationError`. */
export async function undecryptableKeys(
  versions: AsyncIterable<StoredVersion>,
  path: string | undefined,
  host: Host,
): Promise<string[]> {
  const encryption = path === undefined ? undefined : new Encryption({ path }, host, new MetricsRegistry());
  const decrypts = async ({ key, value }: StoredVersion) => {
    try {
      return (await encryption?.reveal(key, value)) !== undefined;
    } catch (error) {
      if (error instanceof UntransformableObjectError) return false;
      throw error;
    }
  };
  const keys = new Set<string>();
  await encryption?.start();
  try {
    for await (const version of versions) {
      if (isEncrypted(version.value) && !(await decrypts(version))) keys.add(version.key);
      else keys.delete(version.key);
    }
  } finally {
    await encryption?.stop();
  }
  return [...keys];
}
