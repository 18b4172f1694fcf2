import type { X509Certificate } from 'node:crypto';
import type { Secret } from '@orrery/api/objects';
import { keyKindOf } from '@orrery/certificates';
import { ClusterIssuer, Issuer } from './cert-manager-kinds.ts';
import { hasOtherManager, type Pass, warnOfIgnored, writeStatus } from './pass.ts';
import { distinct, readBundle, readPair, type TlsPair } from './secret-contents.ts';

export interface SigningCa extends TlsPair {
  /** From its own certificate to the root. */
  readonly chain: readonly X509Certificate[];
}

export type IssuerState =
  /** Without `ca`, certificates are self-signed. */
  | { readonly is: 'ready'; readonly reason: string; readonly message?: string; readonly ca?: SigningCa }
  | { readonly is: 'unready'; readonly reason: string; readonly message: string }
  | { readonly is: 'unsupported' };

export const onlyOwnIssuers = 'cert-manager is simulated, and only selfSigned and ca issuers issue certificates';

export async function issuerState(pass: Pass, { metadata, spec }: Issuer): Promise<IssuerState> {
  if (spec?.selfSigned) return { is: 'ready', reason: 'IsReady' };
  if (!spec?.ca) return { is: 'unsupported' };
  const { secretName: name = '' } = spec.ca;
  return caState(name, await pass.secret({ namespace: metadata.namespace || pass.clusterResourceNamespace, name }));
}

/** Reports whether an Issuer or ClusterIssuer can sign. */
export async function syncIssuer(pass: Pass, issuer: Issuer): Promise<void> {
  if (hasOtherManager(issuer)) return;
  const state = await issuerState(pass, issuer);
  if (state.is === 'unsupported') return pass.warn(issuer, 'SimulatedCertManager', onlyOwnIssuers);
  const type = state.is === 'ready' && !state.ca ? 'selfSigned' : 'ca';
  const ignored = Object.keys(issuer.spec?.[type] ?? {}).filter((field) => field !== 'secretName');
  warnOfIgnored(
    pass,
    issuer,
    ignored.map((field) => `spec.${type}.${field}`),
  );
  if (state.is === 'unready') pass.warn(issuer, state.reason, state.message);
  const { is, reason, message } = state;
  const ready = { type: 'Ready', status: is === 'ready' ? 'True' : 'False', reason, ...(message && { message }) };
  await writeStatus(pass, issuer.metadata.namespace ? Issuer : ClusterIssuer, issuer, { conditions: [ready] });
}

function caState(name: string, secret: Secret | undefined): IssuerState {
  const unready = (reason: string, why: string) =>
    ({ is: 'unready', reason, message: `Error getting keypair for CA issuer: ${why}` }) as const;
  if (secret === undefined) return unready('ErrGetKeyPair', `secrets "${name}" not found`);
  const pair = readPair(secret);
  if (!pair || !keyKindOf(pair.key))
    return unready('ErrGetKeyPair', `secret "${name}" has no valid tls.crt and tls.key`);
  if (!pair.leaf.ca) return unready('ErrInvalidKeyPair', 'certificate is not a CA');
  const chain = distinct([...readBundle(secret.data?.['tls.crt']), ...readBundle(secret.data?.['ca.crt']).slice(0, 1)]);
  return { is: 'ready', reason: 'KeyPairVerified', message: 'Signing CA verified', ca: { ...pair, chain } };
}
