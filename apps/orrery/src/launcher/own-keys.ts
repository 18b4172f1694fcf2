import { type ConfigMap, decodeObject, encodeObject, type Secret } from '@orrery/api/objects';
import { parseJson } from '@orrery/api/simulation';
import { TokenSigner } from '@orrery/certificates';
import type { Snapshot } from '@orrery/control';

/** Both in PEM. */
export interface OwnKeys {
  readonly certificateAuthority: string;
  readonly serviceAccountKey: string;
}

/** Old text → new text, with a character for each byte. */
type Replacements = ReadonlyMap<string, string>;

const secrets = '/registry/core/secrets/';
const configMaps = '/registry/core/configmaps/';
/** The beginning of a certificate in PEM, and in the base64 of a kubeconfig. */
const certificateStart = /-----BEGIN CERTIFICATE-----|LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0t/;

/**
 * A snapshot of another cluster, for one with these keys. Token Secrets are signed again. The old tokens and the old CA are replaced in all Secrets and
 * ConfigMaps, such as `kube-root-ca.crt` and stored kubeconfigs. The old CA stays beside any other certificate, which it may have issued.
 */
export function withOwnKeys(snapshot: Snapshot, { certificateAuthority, serviceAccountKey }: OwnKeys): Snapshot {
  const signer = new TokenSigner(serviceAccountKey);
  const [tokens, authorities] = [new Map<string, string>(), new Map<string, string>()];
  for (const { key, value } of snapshot.objects) {
    const token = key.startsWith(secrets) ? tokenOf(decodeObject<Secret>(value)) : '';
    const claims = Object(parseJson(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString()));
    if (claims.iss === 'kubernetes/serviceaccount') tokens.set(token, signer.sign(claims));
    const isRootCa = key.startsWith(configMaps) && key.endsWith('/kube-root-ca.crt');
    const old = isRootCa ? (decodeObject<ConfigMap>(value).data?.['ca.crt'] ?? '') : '';
    if (certificateStart.test(old))
      authorities
        .set(old.trim(), certificateAuthority.trim())
        .set(Buffer.from(old).toString('base64'), btoa(certificateAuthority));
  }
  const objects = snapshot.objects.map((object) => {
    const isSecret = object.key.startsWith(secrets);
    if (!isSecret && !object.key.startsWith(configMaps)) return object;
    return { ...object, value: withReplacements(object.value, isSecret, tokens, authorities) };
  });
  return { ...snapshot, objects };
}

function tokenOf({ type, data }: Secret): string {
  return type === 'kubernetes.io/service-account-token' ? fromBase64(data?.token ?? '') : '';
}

function withReplacements(
  value: Uint8Array,
  isSecret: boolean,
  tokens: Replacements,
  authorities: Replacements,
): Uint8Array {
  const object = decodeObject<Secret | ConfigMap>(value);
  const texts = Object.entries(object.data ?? {}).map(
    ([name, text]) => [name, isSecret ? fromBase64(text) : text] as const,
  );
  const without = new Map([...authorities.keys()].map((old) => [old, '']));
  const hasOtherCertificate = texts.some(([, text]) => certificateStart.test(replaced(text, without)));
  const changed = texts.flatMap(([name, text]) => {
    const next = replaced(hasOtherCertificate ? text : replaced(text, authorities), tokens);
    return next === text ? [] : [[name, isSecret ? btoa(next) : next]];
  });
  return changed.length === 0
    ? value
    : encodeObject({ ...object, data: { ...object.data, ...Object.fromEntries(changed) } } as Secret);
}

function replaced(text: string, replacements: Replacements): string {
  let result = text;
  for (const [old, own] of replacements) result = result.replaceAll(old, own);
  return result;
}

function fromBase64(text: string): string {
  return Buffer.from(text, 'base64').toString('latin1');
}
