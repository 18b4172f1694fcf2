import type { X509Certificate } from 'node:crypto';
import type { UserInfo } from '../user-info.ts';

/** `1.3.6.1.4.1.57683.2`: an attribute of the subject that holds the user's uid. */
const uidAttribute = '1.3.6.1.4.1.57683.2';

/** Reading a subject costs as much as a tenth of a request. */
const users = new WeakMap<X509Certificate, UserInfo | string | undefined>();

/** The user that a certificate names, `undefined` where it names none; a text tells what is wrong with it. */
export function certificateUser(certificate: X509Certificate): UserInfo | string | undefined {
  return users.getOrInsertComputed(certificate, userOf);
}

function userOf(certificate: X509Certificate): UserInfo | string | undefined {
  const subject = subjectOf(certificate);
  const name = subject.get('CN')?.at(-1) ?? '';
  if (name === '') return undefined;
  const uids = subject.get(uidAttribute) ?? [];
  if (uids.length > 1) return `expected 1 UID, but found multiple: [${uids.join(' ')}]`;
  if (uids[0] === '') return 'UID cannot be an empty string';
  const fingerprint = certificate.fingerprint256.replaceAll(':', '').toLowerCase();
  return {
    name,
    ...(uids[0] !== undefined && { uid: uids[0] }),
    groups: subject.get('O') ?? [],
    extra: { 'authentication.kubernetes.io/credential-id': [`X509SHA256=${fingerprint}`] },
  };
}

/** Of several common names the last one counts, as in Go. */
export function commonNameOf(certificate: X509Certificate): string {
  return subjectOf(certificate).get('CN')?.at(-1) ?? '';
}

/** Values of the subject by attribute. */
function subjectOf(certificate: X509Certificate): ReadonlyMap<string, readonly string[]> {
  const subject = Object.entries(certificate.toLegacyObject().subject ?? {});
  return new Map(subject.map(([name, value]) => [name, [value ?? []].flat()]));
}
