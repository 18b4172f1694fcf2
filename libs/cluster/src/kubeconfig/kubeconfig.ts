import { createPrivateKey } from 'node:crypto';

/** What a kubeconfig needs; certificates and keys are PEM. */
export interface KubeconfigFacts {
  readonly cluster: string;
  readonly server: string;
  readonly certificateAuthority: string;
  readonly user: string;
  readonly certificate: string;
  readonly key: string;
}

/** A kubeconfig with one cluster, one user and one context, as YAML. */
export function kubeconfig(facts: KubeconfigFacts): string {
  const context = `${facts.user}@${facts.cluster}`;
  return `apiVersion: v1
kind: Config
current-context: ${context}
clusters:
- name: ${facts.cluster}
  cluster:
    server: ${facts.server}
    certificate-authority-data: ${base64(facts.certificateAuthority)}
users:
- name: ${facts.user}
  user:
    client-certificate-data: ${base64(facts.certificate)}
    client-key-data: ${base64(clientKey(facts.key))}
contexts:
- name: ${context}
  context:
    cluster: ${facts.cluster}
    user: ${facts.user}
`;
}

/** An EC key in SEC 1 form (`EC PRIVATE KEY`), which clients of all languages read; some take every PKCS #8 key for RSA. */
function clientKey(pem: string): string {
  if (!pem.startsWith('-----BEGIN PRIVATE KEY-----')) return pem;
  const key = createPrivateKey(pem);
  return key.asymmetricKeyType === 'ec' ? key.export({ format: 'pem', type: 'sec1' }).toString() : pem;
}

function base64(pem: string): string {
  return Buffer.from(pem).toString('base64');
}
