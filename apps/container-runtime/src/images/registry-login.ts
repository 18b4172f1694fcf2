import type { RegistryCredentials } from '../cri-service/images.ts';
import { causeOf, type RegistryHttp, type RegistryRequest, readDocument, statusText } from './registry-http.driver.ts';

export interface Login extends Pick<RegistryRequest, 'trustsLoopback'> {
  /** The header `WWW-Authenticate`. */
  readonly challenge: string;
  readonly repository: string;
  readonly credentials: RegistryCredentials | undefined;
}

/** The `Authorization` that meets a challenge: the credentials themselves, or a token for them. `undefined` where there is none to try. */
export async function authorizationFor(http: RegistryHttp, login: Login): Promise<string | undefined> {
  const { challenge, repository, credentials, trustsLoopback } = login;
  if (credentials?.kind === 'bearer') return `Bearer ${credentials.token}`;
  const basic = credentials?.kind === 'basic' ? encodeBasic(credentials) : undefined;
  if (/^basic/i.test(challenge)) return basic;
  const parameters = new Map(
    [...challenge.matchAll(/(\w+)="([^"]*)"/g)].map(([, key = '', value = '']) => [key, value]),
  );
  const realm = parameters.get('realm');
  if (!/^bearer/i.test(challenge) || realm === undefined) return undefined;
  const wanted = {
    service: parameters.get('service') ?? '',
    scope: parameters.get('scope') ?? `repository:${repository}:pull`,
  };
  try {
    const [url, request] =
      credentials?.kind === 'identityToken'
        ? refresh(realm, wanted, credentials.token)
        : tokenQuery(realm, wanted, basic);
    const response = await http.send(url, { ...request, trustsLoopback });
    if (response.statusCode !== 200) throw new Error(`unexpected status: ${await statusText(response)}`);
    const { token, access_token: accessToken } = JSON.parse((await readDocument(response)).toString());
    return `Bearer ${token ?? accessToken ?? ''}`;
  } catch (cause) {
    throw new Error(`failed to authorize: failed to fetch oauth token: ${causeOf(cause)}`, { cause });
  }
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
