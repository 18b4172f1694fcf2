import { failureOf } from '@orrery/client';
import { RequestError, type UserApi } from '../endpoint/index.ts';

export interface Identity {
  readonly user: string;
  readonly isAdmin: boolean;
}

/** Who the API server takes these credentials for. Throws `RequestError` where it rejects them. */
export async function identify(api: UserApi): Promise<Identity> {
  const everything = { resourceAttributes: { verb: '*', group: '*', resource: '*' } };
  const [self, access] = await Promise.all([
    review(api, 'authentication.k8s.io/v1', 'SelfSubjectReview', undefined),
    review(api, 'authorization.k8s.io/v1', 'SelfSubjectAccessReview', everything),
  ]);
  return { user: String(self.userInfo?.username), isAdmin: access.allowed === true };
}

interface ReviewStatus {
  readonly userInfo?: { readonly username?: string };
  readonly allowed?: boolean;
}

async function review({ raw }: UserApi, apiVersion: string, kind: string, spec: unknown): Promise<ReviewStatus> {
  const response = await raw.send({
    method: 'POST',
    path: `/apis/${apiVersion}/${kind.toLowerCase()}s`,
    contentType: 'application/json',
    body: Buffer.from(JSON.stringify({ apiVersion, kind, spec })),
  });
  if (response.status === 401 || response.status === 403)
    throw new RequestError('unauthenticated', 'The API server rejected these credentials.');
  if (response.status >= 300) throw failureOf(response);
  return JSON.parse(Buffer.from(response.body).toString()).status ?? {};
}
