import { KeyObject, webcrypto } from 'node:crypto';
import { x509Library } from './x509-library.ts';

const rsa = { name: 'RSASSA-PKCS1-v1_5', hash: 'SHA-256', publicExponent: new Uint8Array([1, 0, 1]) };

/** By the `keyType` of a pod's certificate. */
const algorithms = new Map(
  Object.entries({
    RSA3072: { ...rsa, modulusLength: 3072 },
    RSA4096: { ...rsa, modulusLength: 4096 },
    ECDSAP256: { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' },
    ECDSAP384: { name: 'ECDSA', namedCurve: 'P-384', hash: 'SHA-384' },
    ECDSAP521: { name: 'ECDSA', namedCurve: 'P-521', hash: 'SHA-512' },
    ED25519: { name: 'Ed25519' },
  }),
);

/** A new key as PEM, and a signing request that only proves its possession, as base64 of DER. */
export async function newStubRequest(keyType: string): Promise<{ readonly key: string; readonly request: string }> {
  const signingAlgorithm = algorithms.get(keyType);
  if (signingAlgorithm === undefined) throw new RangeError(`unknown key type "${keyType}"`);
  const { Pkcs10CertificateRequestGenerator } = await x509Library();
  const keys = (await webcrypto.subtle.generateKey(signingAlgorithm, true, [
    'sign',
    'verify',
  ])) as webcrypto.CryptoKeyPair;
  const request = await Pkcs10CertificateRequestGenerator.create({ keys, signingAlgorithm }, webcrypto);
  const key = KeyObject.from(keys.privateKey).export({ type: 'pkcs8', format: 'pem' });
  return { key: key.toString(), request: request.toString('base64') };
}
