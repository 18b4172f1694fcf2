import type { RegistryCredentials } from '../cri-service/images.ts';
import { causeOf, type RegistryHttp, type RegistryRequest, readDocument, statusText } from './registry-http.driver.ts';

export interface Login extends Pick<RegistryRequest, 'trustsLoopback' | 'signal'> {
  /** The header `WWW-Authenticate`. */
  readonly challenge: string;
  readonly repository: string;
  readonly credentials: RegistryCredentials | undefined;
}

/** The `Authorization` that meets a challenge: the credentials themselves, or a token for them. `undefined` where there is none to try. */
export async function authorizationFor(http: RegistryHttp, login: Login): Promise<string | undefined> {
  const { challenge, repository, credentials, trustsLoopback, signal } = login;
  if (credentials?.kind === 'bearer') return `Bearer ${credentials.token}`;
  const basic = credentials?.kind === 'basic' ? encodeBasic(credentials) : undefined;
  const challenges = parseChallenges(challenge);
  const parameters = challenges.get('bearer');
  const realm = parameters?.get('realm');
  if (!parameters || realm === undefined) return challenges.has('basic') ? basic : undefined;
  const wanted = {
    service: parameters.get('service') ?? '',
    scope: parameters.get('scope') ?? `repository:${repository}:pull`,
  };
  try {
    const [url, request] =
      credentials?.kind === 'identityToken'
        ? refresh(realm, wanted, credentials.token)
        : tokenQuery(realm, wanted, basic);
    const response = await http.send(url, { ...request, trustsLoopback, signal });
    if (response.statusCode !== 200) throw new Error(`unexpected status: ${await statusText(response)}`);
    const { token, access_token: accessToken } = JSON.parse((await readDocument(response)).toString());
    return `Bearer ${accessToken || token || ''}`;
  } catch (cause) {
    throw new Error(`failed to authorize: failed to fetch oauth token: ${causeOf(cause)}`, { cause });
  }
}

/** The parameters of each scheme in a `WWW-Authenticate` header, with names in lower case (RFC 9110, 11.6.1). */
function parseChallenges(header: string): Map<string, Map<string, string>> {
  const challenges = new Map<string, Map<string, string>>();
  let parameters = new Map<string, string>();
  for (const [, name = '', quoted, token] of header.matchAll(
    /([^\s,="]+)(?:\s*=\s*(?:"((?:[^"\\]|\\.)*)"|([^\s,]*)))?/g,
  )) {
    const value = quoted?.replace(/\\(.)/g, '$1') ?? token;
    if (value !== undefined) parameters.set(name.toLowerCase(), value);
    else {
      parameters = new Map();
      challenges.set(name.toLowerCase(), parameters);
    }
  }
  return challenges;
}

function refresh(realm: string, wanted: Record<string, string>, token: string): [URL, RegistryRequest] {
  const form = new URLSearchParams({
    grant_type: 'refresh_token',
    ...wanted,
    refresh_token: token,
    client_id: 'orrery',
  });
  return [new URL(realm), { headers: { 'content-type': 'application/x-www-form-urlencoded' }, form }];
}

function tokenQuery(realm: string, wanted: Record<string, string>, basic: string | undefined): [URL, RegistryRequest] {
  const url = new URL(`${realm}${realm.includes('?') ? '&' : '?'}${new URLSearchParams(wanted)}`);
  return [url, { headers: {}, authorizations: new Map(basic ? [[url.origin, basic]] : []) }];
}

function encodeBasic({ username, password }: { username: string; password: string }): string {
  return `Basic ${Buffer.from(`${username}:${password}`).toString('base64')}`;
}
