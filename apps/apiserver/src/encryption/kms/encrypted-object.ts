import { createHash } from 'node:crypto';
import { dnsSubdomainErrors } from '@orrery/api';
import { encodeMessage } from '@orrery/proto';
import { kmsv2 } from '@orrery/proto/etcd';
import { ValueTransformError } from '../value-transformer.ts';

const keyIdBytesMax = 1024;
const dekSourceBytesMax = 1024;
const annotationBytesMax = 32 * 1024;

/** What stands beside the encrypted data: with it the plugin finds the key again. */
export type KeyEnvelope = Omit<kmsv2.EncryptedObject, 'encryptedData'>;

export function encodeEncryptedObject(envelope: KeyEnvelope, encryptedData: Uint8Array): Uint8Array {
  const object = { ...envelope, encryptedData };
  requireValid(object);
  return encodeMessage(kmsv2.EncryptedObject, object);
}

export function decodeEncryptedObject(stored: Uint8Array): kmsv2.EncryptedObject {
  const object = decoded(stored);
  requireValid(object);
  return object;
}

function decoded(stored: Uint8Array): kmsv2.EncryptedObject {
  try {
    return kmsv2.EncryptedObject.decode(stored);
  } catch (cause) {
    throw new ValueTransformError('proto: cannot parse invalid wire-format data', { cause });
  }
}

/** Throws `ValueTransformError` for an envelope that upstream would not store. */
export function requireValidEnvelope(envelope: KeyEnvelope): void {
  requireValid({ ...envelope, encryptedData: Uint8Array.of(0) });
}

function requireValid(object: kmsv2.EncryptedObject): void {
  const problem = problemOf(object);
  if (problem !== undefined) throw new ValueTransformError(problem);
}

function problemOf(object: kmsv2.EncryptedObject): string | undefined {
  const { encryptedDekSourceType: type, encryptedData, encryptedDekSource, keyId, annotations } = object;
  if (kmsv2.EncryptedDekSourceType[type] === undefined) return `unknown encryptedDEKSourceType: ${type}`;
  if (encryptedData.length === 0) return 'encrypted data is empty';
  const dekProblem = sizeProblem('encrypted DEK source', encryptedDekSource.length, dekSourceBytesMax);
  if (dekProblem !== undefined) return `failed to validate encrypted DEK source: ${dekProblem}`;
  const keyProblem = keyIdProblem(keyId);
  if (keyProblem !== undefined) return `failed to validate key id: ${keyProblem}`;
  const annotationProblem = annotationsProblem(annotations);
  return annotationProblem && `failed to validate annotations: ${annotationProblem}`;
}

export function keyIdProblem(keyId: string): string | undefined {
  return sizeProblem('keyID', Buffer.byteLength(keyId), keyIdBytesMax);
}

function sizeProblem(subject: string, bytes: number, bytesMax: number): string | undefined {
  if (bytes === 0) return `${subject} is empty`;
  return bytes <= bytesMax ? undefined : `${subject} is ${bytes} bytes, which exceeds the max size of ${bytesMax}`;
}

function annotationsProblem(annotations: Readonly<Record<string, Uint8Array>>): string | undefined {
  let bytes = 0;
  for (const [name, value] of Object.entries(annotations)) {
    const [problem] = dnsSubdomainErrors(name);
    const isQualified = name.replace(/\.$/, '').includes('.');
    const text =
      problem ?? (isQualified ? undefined : 'should be a domain with at least two segments separated by dots');
    if (text !== undefined) return `annotations: Invalid value: ${JSON.stringify(name)}: ${text}`;
    bytes += Buffer.byteLength(name) + value.length;
  }
  return bytes <= annotationBytesMax
    ? undefined
    : `total size of annotations is ${bytes}, which exceeds the max size of ${annotationBytesMax}`;
}

/** The same for the same key, however the annotations are ordered. */
export function envelopeId(envelope: KeyEnvelope): string {
  const { encryptedDekSourceType, encryptedDekSource, keyId, annotations } = envelope;
  const hash = createHash('sha256');
  const names = Object.keys(annotations).sort();
  const parts = [
    String(encryptedDekSourceType),
    encryptedDekSource,
    keyId,
    ...names.flatMap((name) => [name, annotations[name] ?? '']),
  ];
  for (const part of parts) hash.update(`${Buffer.byteLength(part)}:`).update(part);
  return hash.digest('base64');
}

/** How logs and errors name a key of a plugin, as upstream does. */
export function keyIdHash(keyId: string): string {
  return keyId === '' ? '' : `sha256:${createHash('sha256').update(keyId).digest('hex')}`;
}
