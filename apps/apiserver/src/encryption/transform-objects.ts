import { isEncrypted } from '@orrery/api';
import type { Host } from '@orrery/runtime';
import { MetricsRegistry } from '@orrery/service';
import { Encryption, type EncryptionConfig } from './encryption.ts';
import type { StoredVersion } from './undecryptable-keys.ts';

/**
 * Encrypts objects as an API server with this configuration stores them, or decrypts those that are encrypted. Throws `EncryptionConfigurationError` and
 * `UntransformableObjectError`.
 */
export async function transformObjects<T extends StoredVersion>(
  direction: 'conceal' | 'reveal',
  objects: readonly T[],
  config: Omit<EncryptionConfig, 'reload'>,
  host: Host,
): Promise<T[]> {
  const encryption = new Encryption(config, host, new MetricsRegistry());
  await encryption.start();
  try {
    const transformed: T[] = [];
    for (const object of objects) {
      const isDone = direction === 'reveal' && !isEncrypted(object.value);
      transformed.push(isDone ? object : { ...object, value: await encryption[direction](object.key, object.value) });
    }
    return transformed;
  } finally {
    await encryption.stop();
  }
}
