import { kmsv2 } from '@orrery/proto/etcd';
import { BoundedMap, type Host } from '@orrery/runtime';
import { AesGcm } from '../ciphers/aes-gcm.ts';
import type { ValueCipher } from '../ciphers/value-cipher.ts';
import { type RevealedValue, ValueTransformError, type ValueTransformer } from '../value-transformer.ts';
import { decodeEncryptedObject, encodeEncryptedObject, envelopeId, type KeyEnvelope } from './encrypted-object.ts';
import { ExtendedNonceGcm } from './extended-nonce-gcm.ts';
import type { KmsPlugin } from './kms-plugin.ts';
import { KmsCallError } from './kms-service.ts';

/** Seeds and keys that are remembered, so that the plugin is not asked again; the one used longest ago goes first. */
const ciphersMax = 4_096;

/** Encrypts with the seed of a plugin, and stores beside each value what the plugin needs to give the seed back. */
export class KmsTransformer implements ValueTransformer {
  private readonly ciphers = new BoundedMap<string, Promise<ValueCipher>>(ciphersMax);

  constructor(
    private readonly plugin: KmsPlugin,
    private readonly ids: Host['ids'],
  ) {}

  async fromStorage(stored: Uint8Array, context: Uint8Array): Promise<RevealedValue> {
    const { encryptedData, ...envelope } = decodeEncryptedObject(stored);
    const { keyId, encryptedDekSourceType } = this.plugin.newestKey.envelope;
    const cipher = await this.cipherOf(envelope);
    const stale = envelope.keyId !== keyId || envelope.encryptedDekSourceType !== encryptedDekSourceType;
    return { data: cipher.decrypt(encryptedData, context), stale };
  }

  async toStorage(data: Uint8Array, context: Uint8Array): Promise<Uint8Array> {
    const { cipher, envelope } = this.plugin.writeKey;
    this.ciphers.set(envelopeId(envelope), Promise.resolve(cipher));
    return encodeEncryptedObject(envelope, cipher.encrypt(data, context));
  }

  /** Values with the same key that are read at once ask the plugin once. */
  private cipherOf(envelope: KeyEnvelope): Promise<ValueCipher> {
    const id = envelopeId(envelope);
    const known = this.ciphers.use(id);
    if (known !== undefined) return known;
    const asked = this.ask(envelope);
    this.ciphers.set(id, asked);
    asked.catch(() => {
      if (this.ciphers.get(id) === asked) this.ciphers.delete(id);
    });
    return asked;
  }

  private async ask(envelope: KeyEnvelope): Promise<ValueCipher> {
    const { encryptedDekSource: ciphertext, keyId, annotations, encryptedDekSourceType } = envelope;
    const randomBytes = (length: number): Uint8Array => this.ids.bytes(length);
    const source = await this.decrypted({ ciphertext, keyId, annotations, uid: this.ids.uuid() });
    if (encryptedDekSourceType === kmsv2.EncryptedDekSourceType.HKDF_SHA256_XNONCE_AES_GCM_SEED) {
      return new ExtendedNonceGcm(source, randomBytes);
    }
    if (![16, 24, 32].includes(source.length)) {
      throw new ValueTransformError(`crypto/aes: invalid key size ${source.length}`);
    }
    return new AesGcm(source, randomBytes);
  }

  private async decrypted(request: kmsv2.DecryptRequest): Promise<Uint8Array> {
    try {
      return (await this.plugin.service.decrypt(request)).plaintext;
    } catch (cause) {
      if (!(cause instanceof KmsCallError)) throw cause;
      throw new ValueTransformError(`failed to decrypt DEK, error: ${cause.message}`, { cause });
    }
  }
}
