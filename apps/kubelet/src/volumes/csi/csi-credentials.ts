import type { SecretReference } from '@orrery/api/objects';
import { VolumeError } from '../volume-error.ts';
import type { VolumeTools } from '../volume-plugin.ts';
import type { CsiOrder } from './csi-order.ts';

/** The keys of a Secret as texts; none without a reference. */
export async function secretsOf(
  { objects }: VolumeTools,
  reference: SecretReference | undefined,
): Promise<Record<string, string>> {
  if (reference === undefined) return {};
  const { namespace = '', name = '' } = reference;
  const secret = await objects.secret(namespace, name);
  if (secret === undefined) {
    throw new VolumeError(
      `kubernetes.io/csi: failed to find the secret ${name} in the namespace ${namespace} with error: secrets "${name}" not found`,
    );
  }
  return Object.fromEntries(
    Object.entries(secret.data ?? {}).map(([key, value]) => [key, Buffer.from(value, 'base64').toString()]),
  );
}

/** The pod's tokens for the audiences that the driver asks for. */
export async function tokensOf(
  { tokens }: VolumeTools,
  { pod, driverSpec }: CsiOrder,
): Promise<Record<string, string>> {
  const entries = await Promise.all(
    (driverSpec?.tokenRequests ?? []).map(async ({ audience = '', expirationSeconds = 3600 }) => [
      audience,
      await tokens.token(pod, audience, expirationSeconds),
    ]),
  );
  return entries.length > 0
    ? { 'csi.storage.k8s.io/serviceAccount.tokens': JSON.stringify(Object.fromEntries(entries)) }
    : {};
}
