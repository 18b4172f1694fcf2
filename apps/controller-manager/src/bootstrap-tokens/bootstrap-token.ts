import { createHmac } from 'node:crypto';
import { Secret } from '@orrery/api/objects';
import { select } from '@orrery/controller';
import { type Milliseconds, parseTime } from '@orrery/runtime';

const tokenNamespace = 'kube-system';
const namePrefix = 'bootstrap-token-';
export const signaturePrefix = 'jws-kubeconfig-';

export const BootstrapToken: typeof Secret = select(Secret, {
  fieldSelector: `type=bootstrap.kubernetes.io/token,metadata.namespace=${tokenNamespace}`,
});

/** When the token ends; `undefined`: never. A text that is no time ends it at once. */
export function expiryOf(secret: Secret): Milliseconds | undefined {
  const text = dataOf(secret, 'expiration');
  return text === '' ? undefined : (parseTime(text) ?? 0);
}

/** Id and secret of a token that may sign what new nodes read before they know whom to trust. */
export function signingToken(secret: Secret, now: Milliseconds): { id: string; secret: string } | undefined {
  const id = dataOf(secret, 'token-id');
  const text = dataOf(secret, 'token-secret');
  const isNamedAfterId = id !== '' && secret.metadata.name === `${namePrefix}${id}`;
  const isUsable = dataOf(secret, 'usage-bootstrap-signing') === 'true' && (expiryOf(secret) ?? now + 1) > now;
  return isNamedAfterId && text !== '' && isUsable ? { id, secret: text } : undefined;
}

/** The data of `cluster-info` with one signature for each token, and no others. */
export function signedData(
  data: Readonly<Record<string, string>>,
  tokens: readonly { readonly id: string; readonly secret: string }[],
): Record<string, string> {
  const { kubeconfig } = data;
  if (kubeconfig === undefined) return { ...data };
  const others = Object.entries(data).filter(([key]) => !key.startsWith(signaturePrefix));
  const signatures = tokens.map(({ id, secret }) => [`${signaturePrefix}${id}`, signature(kubeconfig, id, secret)]);
  return Object.fromEntries([...others, ...signatures]);
}

/** A JSON Web Signature whose content stands elsewhere. */
function signature(content: string, id: string, secret: string): string {
  const header = Buffer.from(JSON.stringify({ alg: 'HS256', kid: id })).toString('base64url');
  const payload = Buffer.from(content).toString('base64url');
  return `${header}..${createHmac('sha256', secret).update(`${header}.${payload}`).digest('base64url')}`;
}

function dataOf({ data }: Secret, key: string): string {
  return Buffer.from(data?.[key] ?? '', 'base64').toString('utf8');
}
