import { createPrivateKey, X509Certificate } from 'node:crypto';
import { orElse } from '@orrery/runtime';
import type { RemoteAccess } from '../../remote-servers/http-exchange.ts';
import { certificatesOf } from './certificate-bundle.ts';

type Pems = Pick<RemoteAccess, 'certificateAuthority' | 'clientCertificate' | 'clientKey'>;

/** Why the certificates and keys of a kubeconfig lead nowhere, in the words of upstream's client; `undefined` where they are well. */
export function credentialsProblem({ certificateAuthority, clientCertificate, clientKey }: Pems): string | undefined {
  if (certificateAuthority !== undefined && !orElse(() => certificatesOf(certificateAuthority), undefined)) {
    return 'unable to load root certificates: unable to parse bytes as PEM block';
  }
  if (clientCertificate === undefined && clientKey === undefined) return undefined;
  const certificate = orElse(() => new X509Certificate(clientCertificate ?? ''), undefined);
  if (certificate === undefined) return 'tls: failed to find any PEM data in certificate input';
  const key = orElse(() => createPrivateKey(clientKey ?? ''), undefined);
  if (key === undefined) return 'tls: failed to find any PEM data in key input';
  return certificate.checkPrivateKey(key) ? undefined : 'tls: private key does not match public key';
}
