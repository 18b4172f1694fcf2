import { X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { createSecureContext } from 'node:tls';
import { ConfigurationFields } from '../configuration/configuration-fields.ts';
import type { KubeletHttpsConfig } from '../kubelet-config.ts';

export type TlsFiles = Partial<Pick<KubeletHttpsConfig, 'certificate' | 'key' | 'clientCertificateAuthority'>>;

/**
 * What reads the files that a `KubeletConfiguration` names in place of the cluster's certificates; `undefined` if it names none. The reader throws for
 * files that do not fit together, as between the writes of a rotation.
 */
export function tlsFileReader(document: Readonly<Record<string, unknown>> = {}): (() => Promise<TlsFiles>) | undefined {
  const fields = new ConfigurationFields(document);
  const [certFile, keyFile] = [fields.text('tlsCertFile'), fields.text('tlsPrivateKeyFile')];
  const caFile = fields.object('authentication').object('x509').text('clientCAFile');
  if (!certFile !== !keyFile) fields.refuse('tlsCertFile', 'and tlsPrivateKeyFile must be set together');
  if (!certFile && !caFile) return undefined;
  return async () => {
    const [cert, key, ca] = await Promise.all(
      [certFile, keyFile, caFile].map((path) => path && readFile(path, 'utf8')),
    );
    createSecureContext({ cert, key });
    if (ca !== undefined) new X509Certificate(ca);
    return { ...(cert && { certificate: cert, key }), ...(ca && { clientCertificateAuthority: ca }) };
  };
}
