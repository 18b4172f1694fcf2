import { unlessAborted } from '@orrery/runtime';
import { type OutgoingOptions, parseProxy } from '@orrery/runtime/http';
import type { ClusterAccess, Impersonation } from './cluster-access.ts';

/**
 * The options of one request that say as whom it is sent, through which proxy, and which certificate the server must have. `headers` are added to.
 * A body must then be written as bytes: with a string, Node would encode the headers as UTF-8 a second time. Rejects with `KubeconfigError` where a
 * credential plugin fails.
 */
export async function accessOptions(
  access: Omit<ClusterAccess, 'server'>,
  headers: OutgoingOptions['headers'],
  signal?: AbortSignal,
): Promise<OutgoingOptions> {
  const { certificateAuthority, tlsServerName, proxyUrl, impersonate, currentToken, credentialSource } = access;
  const fixed = currentToken ? { ...access, bearerToken: await currentToken() } : access;
  // A slow plugin must not hold a request beyond its deadline. It runs on for the next one.
  const credentials = credentialSource ? await unlessAborted(credentialSource.current(fixed), signal) : fixed;
  const { bearerToken, username, password = '', clientCertificate, clientKey } = credentials;
  return {
    signal,
    // Any certificate of a bundle is trusted, as in Go, be it a root or not.
    ...(certificateAuthority && { ca: certificateAuthority, allowPartialTrustChain: true }),
    ...(tlsServerName && { servername: tlsServerName }),
    ...(access.insecureSkipTlsVerify && { rejectUnauthorized: false }),
    ...(proxyUrl !== undefined && { proxy: proxyUrl !== false && parseProxy(proxyUrl, 'proxy-url') }),
    ...(clientCertificate && { cert: clientCertificate, key: clientKey }),
    ...(username && { auth: `${username}:${password}` }),
    headers: {
      ...(access.userAgent && { 'user-agent': access.userAgent }),
      ...headers,
      ...(bearerToken && { authorization: `Bearer ${bearerToken}` }),
      ...(impersonate && impersonationHeaders(impersonate)),
    },
  };
}

function impersonationHeaders({ user, uid, groups = [], extra = {} }: Impersonation): Record<string, string[]> {
  const headers: [string, readonly string[]][] = [
    ['impersonate-user', [user]],
    ['impersonate-uid', uid ? [uid] : []],
    ['impersonate-group', groups],
    ...Object.entries(extra).map(([key, values]): [string, readonly string[]] => [
      `impersonate-extra-${encodeURIComponent(key).replaceAll('(', '%28').replaceAll(')', '%29')}`,
      values,
    ]),
  ];
  // Go sends UTF-8, and Node one byte for each character.
  const asBytes = (value: string) => Buffer.from(value).toString('latin1');
  return Object.fromEntries(
    headers.flatMap(([name, values]) => (values.length > 0 ? [[name, values.map(asBytes)]] : [])),
  );
}
