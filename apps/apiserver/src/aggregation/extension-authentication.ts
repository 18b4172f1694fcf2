import { laterCopy } from '@orrery/certificates';
import type { ApiServerConfig } from '../config/api-server-config.ts';
import type { SystemObject } from '../registry/system-writer.ts';
import { remoteUserHeaders } from './remote-user-headers.ts';

export const extensionAuthenticationName = 'extension-apiserver-authentication';

/** The ConfigMap in which extension API servers look up how this server proves itself to them; `undefined` where it cannot. */
export function extensionAuthenticationConfig({
  https,
  proxyClient,
}: Pick<ApiServerConfig, 'https' | 'proxyClient'>): SystemObject | undefined {
  if (https === undefined || proxyClient === undefined) return undefined;
  const { user, group, uid, extraPrefix } = remoteUserHeaders;
  return {
    metadata: { name: extensionAuthenticationName, namespace: 'kube-system' },
    data: {
      'client-ca-file': https.clientCertificateAuthority,
      'requestheader-allowed-names': JSON.stringify([proxyClient.commonName]),
      'requestheader-client-ca-file': proxyClient.certificateAuthority,
      'requestheader-extra-headers-prefix': JSON.stringify([extraPrefix]),
      'requestheader-group-headers': JSON.stringify([group]),
      'requestheader-uid-headers': JSON.stringify([uid]),
      'requestheader-username-headers': JSON.stringify([user]),
    },
  };
}

type Entries = Readonly<Record<string, string>>;

/** The stored entries with this server's. Another server's renewal of a CA stays, or the two would undo each other's writes. */
export function withOwnEntries(stored: Entries | undefined, own: Entries): Entries {
  const merged = Object.entries(own).map(([key, value]) => [
    key,
    key.endsWith('ca-file') ? laterCopy(value, stored?.[key]) : value,
  ]);
  return { ...stored, ...Object.fromEntries(merged) };
}
